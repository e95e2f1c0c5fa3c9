// @module-tag programs
import { createHash } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { condaFolder, installFromCondaForge } from './conda-forge.js';
import type { Machine } from './probe.js';
import { probeProvider } from './provider.js';
import { probeTerraform } from './terraform.js';
import { type FakePath, createFakePath } from './test-support/fake-path.js';
import { machine } from './test-support/machine.js';

let stateDir: string;

beforeEach(async () => {
  stateDir = await mkdtemp(join(tmpdir(), 'moult-conda-'));
});

afterEach(async () => {
  await rm(stateDir, { recursive: true, force: true });
});

const online = (bin: FakePath, changes: Partial<Machine> = {}): Machine =>
  machine({ stateDir, offline: false, env: { HOME: stateDir, PATH: bin.path }, ...changes });

/** A fake micromamba, which downloads and unpacks the package that its last argument names, as `create --download-only` does. */
const micromamba = `
for spec; do :; done
IFS='='; set -- $spec; unset IFS
package="$CONDA_PKGS_DIRS/channel/linux-64/$1-$2-$3"
/bin/mkdir -p "$package/bin"
printf archive > "$package.conda"
printf program > "$package/bin/$1"`;

describe.each([
  ['Terraform', probeTerraform, 'conda-forge'],
  ['the AWS provider', probeProvider, '.cache/moult/conda-forge'],
])('when %s is missing', (_, probe, folder) => {
  test('and HashiCorp is unreachable, conda-forge is offered, and the check changes nothing', async () => {
    await using bin = await createFakePath({ micromamba: ': > "$HOME/ran"' });
    expect(await probe(online(bin))).toMatchObject({
      kind: 'installable',
      what: expect.stringContaining('conda-forge') as string,
    });
    expect(await readdir(stateDir)).toEqual([]);
  });

  test('HashiCorp is preferred', async () => {
    await using bin = await createFakePath({ micromamba });
    const result = await probe(online(bin, { fetch: () => Promise.resolve(new Response()) }));
    expect(result.kind).not.toBe('missing');
    expect(JSON.stringify(result)).not.toContain('conda-forge');
  });

  test.each([
    ['with MOULT_OFFLINE=1', { micromamba }, { offline: true }],
    ['without micromamba', {}, {}],
    ['on a platform without a pinned build', { micromamba }, { arch: 'arm64' }],
  ])('nothing is installed %s', async (_, commands, changes) => {
    await using bin = await createFakePath(commands);
    expect(await probe(online(bin, changes))).toMatchObject({ kind: 'missing' });
  });

  test('an archive with another checksum is refused, and nothing of it stays', async () => {
    await using bin = await createFakePath({ micromamba });
    const result = await probe(online(bin));
    if (result.kind !== 'installable') throw new Error(`it is ${result.kind}`);
    await expect(result.install()).rejects.toThrow('SHA-256');
    expect(await readdir(join(stateDir, folder))).toEqual([]);
  });
});

test('OpenTofu is not offered a mirror of Terraform’s registry', async () => {
  await using bin = await createFakePath({ micromamba, tofu: 'echo "OpenTofu v1.10.6"' });
  expect(await probeProvider(online(bin))).toMatchObject({ kind: 'missing' });
});

test.each([
  ['finished installations are found, even offline', '', 'found'],
  ['killed installations are not taken for finished ones', '.part-1', 'missing'],
])('%s', async (_, suffix, kind) => {
  await using bin = await createFakePath({});
  const terraform = join(stateDir, `conda-forge/terraform-1.11.2-h76a2195_0${suffix}/bin/terraform`);
  await mkdir(dirname(terraform), { recursive: true });
  await writeFile(terraform, '#!/bin/sh\necho "Terraform v1.11.2"\n', { mode: 0o755 });
  const mirror = join(stateDir, `conda-forge/terraform-provider-aws-5.100.0-h520bb56_0${suffix}/plugins`);
  await mkdir(join(mirror, 'registry.terraform.io/hashicorp/aws/5.100.0/linux_amd64'), { recursive: true });
  expect(await probeTerraform(online(bin, { offline: true }))).toMatchObject({ kind });
  expect(await probeProvider(online(bin, { offline: true }))).toMatchObject({ kind });
});

describe('an installation', () => {
  const sha256 = createHash('sha256').update('archive').digest('hex');
  const pinned = { name: 'tool', version: '1.0', build: 'h0_0', sha256 };
  const install = (bin: FakePath): Promise<void> =>
    installFromCondaForge(online(bin), join(bin.path, 'micromamba'), pinned);

  test('keeps the files of the pinned build, and removes the download of a killed run but not of a running one', async () => {
    await using bin = await createFakePath({ micromamba });
    const folder = condaFolder({ stateDir }, pinned);
    // Process 9999999 cannot exist, because Linux has no process id above 2^22.
    const [killed, running] = [`${folder}.part-9999999`, `${folder}.part-${String(process.ppid)}`];
    for (const path of [killed, running]) await mkdir(path, { recursive: true });
    await install(bin);
    expect(await readFile(join(folder, 'bin/tool'), 'utf8')).toBe('program');
    expect((await readdir(dirname(folder))).sort()).toEqual([basename(folder), basename(running)]);
  });

  test('reads the user’s configuration and writes nothing to the user’s home', async () => {
    await writeFile(join(stateDir, '.condarc'), '');
    await using bin = await createFakePath({
      micromamba: `[ -f "$HOME/.condarc" ] || exit 1\n: > "$HOME/.conda"${micromamba}`,
    });
    await install(bin);
    expect((await readdir(stateDir)).sort()).toEqual(['.condarc', 'conda-forge']);
  });

  test('leaves nothing when micromamba is killed after unpacking', async () => {
    await using bin = await createFakePath({ micromamba: `${micromamba}\nkill -KILL $$` });
    await expect(install(bin)).rejects.toThrow('SIGKILL');
    expect(await readdir(join(stateDir, 'conda-forge'))).toEqual([]);
  });
});
