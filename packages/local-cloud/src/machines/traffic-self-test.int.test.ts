import { chmod, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

let folder: string;
const path = process.env['PATH'] ?? '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'local-cloud-test-'));
});
afterEach(async () => {
  process.env['PATH'] = path;
  // Reset the module's cached result, because test files share their modules.
  vi.resetModules();
  await rm(folder, { recursive: true });
});

/** Runs the self-test without a cached result. */
async function freshSelfTest() {
  vi.resetModules();
  const { probeEnforcement } = await import('./traffic-self-test.js');
  return probeEnforcement();
}

/** Installs a stub in place of a host program. */
async function replaced(name: string, script: string): Promise<void> {
  await writeFile(join(folder, name), `#!/bin/sh\n${script}\n`);
  await chmod(join(folder, name), 0o755);
}

test('this host enforces traffic policies', async () => {
  expect(await freshSelfTest()).toEqual({ kind: 'enforced' });
});

test('without network namespaces, groups are only recorded and the reason is reported', async () => {
  for (const place of path.split(':').filter(Boolean)) {
    const names = await readdir(place).catch(() => []);
    for (const name of names.filter((one) => one !== 'unshare')) {
      await symlink(join(place, name), join(folder, name)).catch(() => undefined);
    }
  }
  process.env['PATH'] = folder;
  expect(await freshSelfTest()).toMatchObject({
    kind: 'recorded-only',
    why: expect.stringContaining('unshare') as string,
  });
});

test('rules that are accepted but have no effect are detected by a probe', async () => {
  await replaced('iptables-restore', 'cat >/dev/null');
  process.env['PATH'] = `${folder}:${path}`;
  expect(await freshSelfTest()).toEqual({
    kind: 'recorded-only',
    why: 'the firewall self-test expected "silence" but got "answered".',
  });
});

test('a packet filter that refuses the rules is one that cannot enforce them', async () => {
  await replaced('iptables-restore', 'echo "no chain/target/match by that name" >&2; exit 2');
  process.env['PATH'] = `${folder}:${path}`;
  expect(await freshSelfTest()).toMatchObject({
    kind: 'recorded-only',
    why: expect.stringContaining('no chain/target/match') as string,
  });
});
