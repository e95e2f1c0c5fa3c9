import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fetchPackages } from '@moult/member-fixture';
import { execa } from 'execa';

const root = resolve(import.meta.dirname, '../../..');

/** The folder of the shipped alert rules. */
const rulesFolder = join(root, 'infra/examples/prometheus');

const prometheus = {
  suite: 'bookworm',
  name: 'prometheus',
  version: '2.42.0+ds-5+deb12u1',
  sha256: '81d59a24fce84f7fbe97a45a4f2914b6a5881b5cd1db2a6a0e129e515e1a5f55',
};

/** Runs Debian's `promtool`, which is unpacked and not installed, and returns its exit code and output. */
export async function runPromtool(words: readonly string[], input = '') {
  const [path = ''] = await fetchPackages([prometheus], join(root, '.moult/prometheus'));
  await using folder = await mkdtempDisposable(join(tmpdir(), 'moult-promtool-'));
  await execa('dpkg-deb', ['--extract', path, folder.path]);
  const options = { cwd: rulesFolder, input, all: true, reject: false } as const;
  const { exitCode, all } = await execa(join(folder.path, 'usr/bin/promtool'), words, options);
  return { exitCode, output: all };
}
