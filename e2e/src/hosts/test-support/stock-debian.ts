import { copyFile, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { checkOut, root, writeBundle } from '@moult/tools';
import { $, execa } from 'execa';
import { z } from 'zod';
import { buildOnce, cache, installQemu, suites } from '../../vm/test-support/cache.js';

const trial = 'packages/local-cloud/src/machines/testing/trial-main.ts';
const observation = z.tuple([z.string(), z.unknown()]);

/** The result of a trial: the program's observations by name, and the guest's console, which has its errors. */
export interface TrialResult {
  readonly observed: Readonly<Record<string, unknown>>;
  readonly console: string;
}

/** Boots Debian under QEMU, without a network, and runs the local cloud's trial there. `commit` selects an earlier local cloud. */
export async function runTrial(
  debian: 12 | 13,
  commit: string | undefined,
  signal: AbortSignal,
): Promise<TrialResult> {
  await installQemu('amd64');
  const folder = join(cache, `stock-${suites[debian]}-run`);
  await rm(folder, { recursive: true, force: true });
  const main = commit === undefined ? trial : await addTrialToCommit(commit);
  await writeBundle(join(folder, 'program'), { programs: { main }, files: [], manifests: [] });
  await $({ cwd: folder })`mkfs.ext4 -q -d program program.raw 64M`;
  const { stdout: image } = await $({ cwd: folder })`${process.execPath} program/main.js base`;
  await bootGuest(await provideDisk(suites[debian], image), folder, signal);
  const lines = (await readFile(join(folder, 'observations'), 'utf8')).split('\n').slice(0, -1);
  return {
    observed: Object.fromEntries(lines.map((line) => observation.parse(JSON.parse(line)))),
    console: await readFile(join(folder, 'console'), 'utf8'),
  };
}

async function addTrialToCommit(commit: string): Promise<string> {
  const { folder } = await checkOut(root, commit);
  await copyFile(join(root, trial), join(folder, trial));
  return join(folder, trial);
}

async function provideDisk(suite: string, image: string): Promise<string> {
  const install = join(import.meta.dirname, 'stock-debian.sh');
  const pack = join(import.meta.dirname, 'pack-stock-disk.sh');
  const base = await buildOnce(
    `stock-${suite}-base`,
    [await readFile(install, 'utf8')],
    (output) => $`sh ${install} ${output} ${suite}`,
  );
  const inputs = [base, await readFile(pack, 'utf8'), process.version, image];
  return buildOnce(
    `stock-${suite}-disk`,
    inputs,
    (output) => $`sh ${pack} ${output} ${join(base, 'root.tar')} ${process.execPath} ${image}`,
  );
}

/** Runs the guest until it powers off. Its writes are discarded, so that every boot is the first. */
async function bootGuest(disk: string, folder: string, signal: AbortSignal): Promise<void> {
  const args = [
    '-nodefaults -no-reboot -nic none -display none -accel tcg -cpu qemu64,+rdrand,-svm -m 3072'.split(' '),
    // The guest's clock counts instructions, so the local cloud's time limits hold however slow the emulation is.
    ['-icount', 'shift=0'],
    ['-kernel', join(disk, 'vmlinuz'), '-initrd', join(disk, 'initrd.img')],
    // With fixed addresses, QEMU reuses translated code across processes.
    ['-append', 'root=/dev/vda rw console=ttyS0 quiet panic=-1 norandmaps mitigations=off'],
    ['-drive', `file=${join(disk, 'disk.raw')},format=raw,if=virtio,snapshot=on`],
    ['-drive', 'file=program.raw,format=raw,if=virtio,readonly=on'],
    ['-serial', 'file:console', '-serial', 'file:observations'],
  ];
  await execa('qemu-system-x86_64', args.flat(), { cwd: folder, cancelSignal: signal });
}
