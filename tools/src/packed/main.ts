import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { z } from 'zod';
import { listPublicFolders } from '../release/public-folders.js';
import { findPackageFaults } from './faults-of.js';

const root = resolve(import.meta.dirname, '../../..');

/** The output of `npm pack --json`, in the order of its arguments. */
const packed = z.array(z.object({ id: z.string(), filename: z.string() }));

const folders = process.argv.length > 2 ? process.argv.slice(2) : await listPublicFolders(root);
const parcels = await mkdtemp(join(tmpdir(), 'moult-packed-'));
try {
  const named = folders.map((folder) => `./${folder}`);
  const options = ['--json', '--ignore-scripts', '--pack-destination', parcels];
  const { stdout } = await execa('npm', ['pack', ...options, ...named], { cwd: root });
  for (const { id, filename } of packed.parse(JSON.parse(stdout))) {
    const faults = await findPackageFaults(new Uint8Array(await readFile(join(parcels, filename))));
    process.stdout.write(`${faults.length === 0 ? '✓' : '✗'} ${id}\n`);
    for (const fault of faults) process.stdout.write(`    ${fault}\n`);
    if (faults.length > 0) process.exitCode = 1;
  }
} finally {
  await rm(parcels, { recursive: true });
}
