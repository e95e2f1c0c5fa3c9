import { randomUUID } from 'node:crypto';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkDefinition } from '@moult/image-builder/internal';
import {
  BuildLog,
  containerMachine,
  prepareApt,
  provision,
  upload,
} from '@moult/image-builder/internal/build-steps';
import {
  ensureBaseImage,
  bootstrap,
  createInstallScript,
  openEngine,
} from '@moult/local-cloud/internal/base-steps';
import { execa } from 'execa';
import { beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import {
  type DebianServer,
  omitFiles,
  publishDebian,
  type PublishedDebian,
  serveFiles,
} from './debian-servers.js';

const debianKeyring = '/usr/share/keyrings/debian-archive-keyring.gpg';
const debian11 = { suite: 'bullseye', kind: 'plain', tell: () => undefined, signal: undefined } as const;
const installTool = 'apt-get -q update\napt-get -q install -y tool';

let folder: string;
let baseTag: string;
let debian: PublishedDebian;
let untrusted: PublishedDebian;
let mirror: DebianServer;
let archive: DebianServer;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'debian-11-'));
  // apt reads the keyring as an unprivileged user.
  await chmod(folder, 0o755);
  debian = await publishDebian(join(folder, 'debian'));
  untrusted = await publishDebian(join(folder, 'untrusted'));
  baseTag = (await ensureBaseImage(openEngine(), { ...debian11, cloudId: randomUUID() })).tag;
  return () => rm(folder, { recursive: true });
}, 900_000);

beforeEach(async () => {
  mirror = await serveFiles(debian.current);
  archive = await serveFiles(debian.expired);
  vi.stubEnv('MOULT_DEBIAN_ARCHIVE', `${archive.url}/`);
  return () => {
    vi.unstubAllEnvs();
    mirror[Symbol.dispose]();
    archive[Symbol.dispose]();
  };
});

/** The sources of mmdebstrap and of Debian's container images. */
function listPlainSources(): string[] {
  return ['debian bullseye', 'debian bullseye-updates', 'debian-security bullseye-security'].map(
    (suite) => `deb ${mirror.url}/${suite} main`,
  );
}

/** The sources of Debian's cloud images, as quoted in https://github.com/mongodb-labs/drivers-evergreen-tools/pull/675. */
function listCloudSources(): string[] {
  const binaries = [...listPlainSources(), `deb ${mirror.url}/debian bullseye-backports main`];
  return binaries.flatMap((line) => [line, line.replace('deb', 'deb-src')]);
}

async function runIn(container: string, script: string): Promise<string> {
  return (await execa('docker', ['exec', container, 'sh', '-c', script])).stdout;
}

/** Starts a Debian 11 container on the host's loopback, whose apt has only these sources and trusts the test's key. */
async function startDebian11(sources: readonly string[]): Promise<string> {
  const options = ['--detach', '--rm', '--network=host', '--tmpfs=/run:noexec'];
  const { stdout: container } = await execa('docker', ['run', ...options, baseTag, 'sleep', '600']);
  onTestFinished(async () => {
    await execa('docker', ['rm', '--force', container]);
  });
  const script = `tee ${debianKeyring} >/etc/apt/trusted.gpg.d/test.gpg; echo '${sources.join('\n')}' >/etc/apt/sources.list`;
  await execa('docker', ['exec', '-i', container, 'sh', '-c', script], { inputFile: debian.keyring });
  // The container does not boot, so `cloud-init status --wait` would wait until its time limit.
  await runIn(container, 'rm /usr/bin/cloud-init');
  return container;
}

/** Runs one provisioning script as an image build does. */
async function provisionIn(container: string, script = installTool): Promise<void> {
  const scripts = [{ script: 'install.sh' }];
  const loaded = await checkDefinition(
    {
      name: 'demo',
      version: 'v1',
      base: { name: 'any', owners: ['self'] },
      provision: scripts,
      tests: scripts,
    },
    { file: 'test', folder, contents: new Map([['install.sh', Buffer.from(`set -e\n${script}\n`)]]) },
  );
  await using log = new BuildLog(folder, 'build.log');
  const { MOULT_DEBIAN_ARCHIVE, MOULT_BUILD_APT_SOURCES } = process.env;
  const environment = { MOULT_DEBIAN_ARCHIVE, MOULT_BUILD_APT_SOURCES };
  const work = { loaded, sources: [], environment, log, watch: () => undefined };
  const machine = containerMachine(container);
  await prepareApt(machine, work);
  await upload(machine, work);
  await provision(machine, work);
}

async function installOnBuildInstance(): Promise<void> {
  const container = await startDebian11(listCloudSources());
  await provisionIn(container);
  expect(await runIn(container, 'dpkg-query --show tool')).toBe('tool\t1');
  expect(await runIn(container, 'command -v apt-get; command -v apt')).toBe('/usr/bin/apt-get\n/usr/bin/apt');
}

async function installInRegistryImage(): Promise<void> {
  const container = await startDebian11(listPlainSources());
  await runIn(container, createInstallScript('bullseye', ['tool']));
  expect(await runIn(container, 'dpkg-query --show tool')).toBe('tool\t1');
}

/** Runs the real mmdebstrap, but with the test's default mirror, key and package. */
async function installWithMmdebstrap(): Promise<void> {
  const bin = await mkdtemp(join(folder, 'bin-'));
  const defaults = listPlainSources().map(
    (line) => `'${line.replace('deb', `deb [signed-by=${debianKeyring}]`)}'`,
  );
  const script = `#!/bin/bash
while [ "$1" != - ]; do shift; done
[ $# -gt 1 ] || set -- - ${defaults.join(' ')}
exec /usr/bin/mmdebstrap --variant=extract --format=tar --include=tool bullseye "\${@/'${debianKeyring}'/${debian.keyring}}"
`;
  await writeFile(join(bin, 'mmdebstrap'), script, { mode: 0o755 });
  vi.stubEnv('PATH', `${bin}:${process.env['PATH'] ?? ''}`);
  vi.stubEnv('no_proxy', '127.0.0.1');
  const tag = `moult-test-debian-11:${randomUUID()}`;
  await bootstrap(openEngine(), { ...debian11, tag });
  await execa('docker', ['rmi', tag]);
}

describe.each([
  ['a build instance', installOnBuildInstance],
  ['a base image from a registry', installInRegistryImage],
  ['a base image from mmdebstrap', installWithMmdebstrap],
])('%s', (_, install) => {
  test('does not contact the archive while the mirror works', async () => {
    await install();
    expect(archive.requests).toEqual([]);
  });

  test.each([
    // https://github.com/debuerreotype/docker-debian-eol-artifacts/issues/17
    ['lists packages that it has deleted', () => omitFiles(debian.current, '/debian-security/pool/')],
    // https://github.com/virtualcell/vcell/pull/2075
    ['has expired Release files', () => debian.expired],
    ['has dropped every suite', () => new Map<string, Buffer>()],
  ])('gets security updates from the archive if the mirror %s', async (_state, listFiles) => {
    mirror.files = listFiles();
    await install();
    expect(archive.requests).toContain('/debian-security/pool/main/bullseye-security_1_all.deb');
  });

  test('rejects an archive that another key signed', async () => {
    mirror.files = new Map();
    archive.files = untrusted.expired;
    await expect(install()).rejects.toThrow('is not signed');
  });

  test("reports a mirror's wrong signature instead of falling back", async () => {
    mirror.files = untrusted.current;
    await expect(install()).rejects.toThrow('is not signed');
    expect(archive.requests).toEqual([]);
  });

  // https://github.com/hexpm/bob/pull/306
  test('fails if the archive lacks the security updates too', async () => {
    mirror.files = omitFiles(debian.current, '/debian-security/pool/');
    archive.files = omitFiles(debian.expired, '/debian-security/');
    await expect(install()).rejects.toThrow(
      `${archive.url}/debian-security bullseye-security Release' does not`,
    );
  });

  test('refuses an archive that is not a URL', async () => {
    vi.stubEnv('MOULT_DEBIAN_ARCHIVE', 'an archive');
    await expect(install()).rejects.toThrow('MOULT_DEBIAN_ARCHIVE: "an archive" is not a URL');
  });
});

describe('a build instance', () => {
  // https://github.com/armbian/build/issues/8436
  test('keeps its security mirror if only the backports are gone', async () => {
    mirror.files = omitFiles(debian.current, 'bullseye-backports');
    archive.files = omitFiles(debian.expired, '/debian-security/');
    await installOnBuildInstance();
    expect(archive.requests).toContain('/debian/dists/bullseye-backports/InRelease');
  });

  test('replaces one mirror after the other, also for `apt`, and keeps the options of its sources', async () => {
    mirror.files = omitFiles(omitFiles(debian.current, 'bullseye-backports'), '/pool/');
    const sources = listCloudSources().map((line) =>
      line.replace(/ (\S+)/, ` [signed-by="${debianKeyring}"] $1/`),
    );
    const container = await startDebian11(sources);
    await provisionIn(container, 'apt -qq update\napt -qq install -y tool');
    expect(await runIn(container, 'cat /etc/apt/sources.list')).toContain(
      `deb [check-valid-until=no signed-by="${debianKeyring}"] ${archive.url}/debian-security bullseye-security main`,
    );
  });

  test("does not replace another vendor's repository", async () => {
    using vendor = await serveFiles(new Map());
    const container = await startDebian11([...listCloudSources(), `deb ${vendor.url}/debian bullseye main`]);
    await expect(provisionIn(container)).rejects.toThrow(vendor.url);
    expect(archive.requests).toEqual([]);
  });

  test('changes no sources if MOULT_BUILD_APT_SOURCES is set', async () => {
    mirror.files = new Map();
    vi.stubEnv('MOULT_BUILD_APT_SOURCES', listPlainSources().join('\n'));
    const container = await startDebian11(listCloudSources());
    await expect(provisionIn(container)).rejects.toThrow(mirror.url);
    expect(await runIn(container, 'cat /etc/apt/sources.list')).toBe(listCloudSources().join('\n'));
  });

  test("keeps the base image's own wrapper of apt", async () => {
    const container = await startDebian11(listCloudSources());
    await runIn(container, 'echo own >/usr/local/sbin/apt');
    await provisionIn(container, 'true');
    expect(await runIn(container, 'cat /usr/local/sbin/apt')).toBe('own');
  });
});
