// @module-tag programs
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { BuildLog } from '../build/log.js';
import { definitionSchema } from '../definition/definition.js';
import type { Machine } from '../machine/machine.js';
import { awaitArchivesScript, firstBootScript, networkVariables, prepareApt } from './apt.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'apt-'));
  for (const name of ['bin', 'etc', 'var/lib/dpkg', 'var/lib/apt/lists'])
    mkdirSync(join(folder, name), { recursive: true });
  writeFileSync(join(folder, 'etc/os-release'), 'ID=debian\nVERSION_CODENAME=bookworm\n');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Installs fake programs at the front of the PATH. */
const programs = (texts: Readonly<Record<string, string>>): void => {
  for (const [name, text] of Object.entries(texts))
    writeFileSync(join(folder, 'bin', name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
};

const run = (script: string): string => {
  const env = { PATH: `${join(folder, 'bin')}:${process.env['PATH'] ?? ''}` };
  return spawnSync('sh', ['-s'], { input: script, encoding: 'utf8', env }).stdout;
};

/** A fake systemctl that reports this unit as busy for the next two queries. */
const busyWith = (unit: string): string => `echo "$*" >>${folder}/asked
[ "$*" = "is-active ${unit}" ] || exit 0
echo x >>${folder}/times
[ "$(wc -l <${folder}/times)" -gt 2 ] || echo activating`;

test('the first boot waits for cloud-init and unattended upgrades, and prevents further upgrades', () => {
  programs({
    'cloud-init': `echo "cloud-init $*" >>${folder}/asked`,
    systemctl: busyWith('apt-daily-upgrade.service'),
  });
  expect(run(firstBootScript(folder))).toBe(
    'waiting for apt: apt-daily-upgrade.service has it\ncodename=bookworm\n',
  );
  expect(readFileSync(join(folder, 'asked'), 'utf8')).toMatch(
    /^cloud-init status --wait\nstop apt-daily\.timer apt-daily-upgrade\.timer\n/,
  );
});

test('waits for every apt lock, including the one that apt itself does not wait for', async () => {
  // The fake `sleep` creates the file `waited`, which tells the lock holder below to release the lock.
  programs({ systemctl: '', sleep: `: >${folder}/waited` });
  const lock = join(folder, 'var/lib/apt/lists/lock');
  // Take the lock as apt does, with a per-process fcntl lock.
  const holding = `import fcntl, os, sys, time
f = open(sys.argv[1], 'w'); fcntl.lockf(f, fcntl.LOCK_EX); print('held', flush=True)
while not os.path.exists(sys.argv[2]): time.sleep(0.05)`;
  const holder = spawn('python3', ['-c', holding, lock, join(folder, 'waited')], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(holder.stdout, 'data');
  const said = run(firstBootScript(folder));
  expect(said).toMatch(
    new RegExp(
      `^waiting for apt: process ${String(holder.pid)} \\(python3.*\\) has it\ncodename=bookworm\n$`,
    ),
  );
  expect(run(firstBootScript(folder))).toBe('codename=bookworm\n');
});

/** Fakes apt's downloader: it prints these errors in order, then succeeds. */
const archives = (...says: readonly string[]): string => {
  writeFileSync(join(folder, 'says'), says.map((one) => `${one}\n`).join(''));
  programs({
    'apt-get': `echo "'http://mirror.example/debian/dists/bookworm/InRelease' a 0"
echo "'http://mirror.example/debian/dists/bookworm/main/Packages.xz' b 0"`,
    sleep: '',
    helper: `echo "$4" >>${folder}/tried
said=$(head -n 1 ${folder}/says)
sed -i 1d ${folder}/says
[ -z "$said" ] || { echo "$said"; exit 100; }`,
  });
  const script = awaitArchivesScript(folder).replaceAll(
    '/usr/lib/apt/apt-helper',
    join(folder, 'bin/helper'),
  );
  run(script);
  return readFileSync(join(folder, 'tried'), 'utf8');
};

test('an unreachable archive is retried, but an error response is not', () => {
  const uri = 'http://mirror.example/debian/dists/bookworm/InRelease\n';
  expect(archives('Err: Temporary failure resolving', 'Err: Could not connect to mirror')).toBe(
    uri.repeat(3),
  );
  rmSync(join(folder, 'tried'));
  expect(archives('Err: 404  Not Found', 'Err: 404  Not Found')).toBe(uri);
  rmSync(join(folder, 'tried'));
  expect(archives(...Array.from({ length: 100 }, () => 'Err: Connection refused'))).toBe(uri.repeat(24));
});

/** Returns the files uploaded before provisioning, by path, and the commands that were run. */
const prepared = async (
  environment: Readonly<Record<string, string>>,
): Promise<{ readonly placed: ReadonlyMap<string, string>; readonly ran: readonly string[] }> => {
  const placed = new Map<string, string>();
  const ran: string[] = [];
  const machine: Machine = {
    name: 'here',
    place: (files) => {
      for (const { path, content } of files) placed.set(path, Buffer.from(content).toString());
      return Promise.resolve();
    },
    run: (command) => {
      ran.push(command);
      return Promise.resolve({ ended: { kind: 'exited', code: 0 }, tail: 'codename=trixie\n' });
    },
  };
  const definition = definitionSchema.parse({
    name: 'demo',
    version: 'v1',
    base: { name: 'debian-*', owners: ['amazon'] },
    tests: [{ script: 'test.sh' }],
  });
  await using log = new BuildLog(folder, 'demo.log');
  const work = { loaded: { definition, contents: new Map() }, sources: [], log, watch: () => undefined };
  await prepareApt(machine, { ...work, environment });
  return { placed, ran };
};

const escaped = (text: string): string => text.replaceAll(/[+/.]/g, String.raw`\$&`);

test("every build script waits for apt's lock and uses the configured package sources", async () => {
  const plain = (await prepared({})).placed;
  expect(plain.get('/run/moult-build/apt.conf')).toContain('DPkg::Lock::Timeout "600";');
  expect(plain.get('/run/moult-build/apt.conf')).not.toMatch(/Dir::Etc|CaInfo/);
  const environment = { MOULT_BUILD_APT_SOURCES: 'deb http://mirror.example/debian $CODENAME main\r\n' };
  const { placed } = await prepared(environment);
  expect(placed.get('/run/moult-build/apt.conf')).toContain('SourceList "/run/moult-build/sources.list";');
  expect(placed.get('/run/moult-build/sources.list')).toBe('deb http://mirror.example/debian trixie main\n');
});

test('a corporate CA bundle is trusted in addition to the default CAs, and an invalid file is refused by name', async () => {
  const [certificate = ''] = rootCertificates;
  const file = join(folder, 'company.pem');
  writeFileSync(file, `\ufeff${certificate.replaceAll('\n', '\r\n')}`);
  const environment = { MOULT_BUILD_CA_BUNDLE: `${file}\r` };
  const { placed, ran } = await prepared(environment);
  const bundle = '/run/moult-build/authorities.pem';
  expect(placed.get(bundle)).toMatch(new RegExp(`^${escaped(certificate)}\n`));
  expect(placed.get('/run/moult-build/apt.conf')).toContain(`Acquire::https::CaInfo "${bundle}";`);
  expect(ran.at(-1)).toContain(`cat /etc/ssl/certs/ca-certificates.crt >>${bundle}`);
  const variables = new Map(networkVariables({ environment }));
  for (const name of ['CURL_CA_BUNDLE', 'SSL_CERT_FILE', 'GIT_SSL_CAINFO'])
    expect(variables.get(name)).toBe(bundle);
  expect(placed.get(variables.get('WGETRC') ?? '')).toBe(`ca_certificate = ${bundle}\n`);
  writeFileSync(file, 'ssh-ed25519 AAAA');
  expect(() => networkVariables({ environment })).toThrow(
    /^MOULT_BUILD_CA_BUNDLE names .*holds no certificate/,
  );
});

test('the build instance uses a proxy only if MOULT_BUILD_PROXY is set', () => {
  const own = { http_proxy: 'http://here.example:3128' };
  expect(networkVariables({ environment: own })).toEqual([['APT_CONFIG', '/run/moult-build/apt.conf']]);
  const asked = new Map(
    networkVariables({ environment: { MOULT_BUILD_PROXY: 'http://proxy.example:3128\r' } }),
  );
  expect(asked.get('http_proxy')).toBe('http://proxy.example:3128');
  expect(asked.get('no_proxy')).toContain('169.254.169.254');
  expect(() => networkVariables({ environment: { MOULT_BUILD_PROXY: 'proxy' } })).toThrow(
    'MOULT_BUILD_PROXY: "proxy" is not a URL like http://proxy.example:3128.',
  );
});
