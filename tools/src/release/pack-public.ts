import { createHash } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { z } from 'zod';

const packed = z.array(z.object({ filename: z.string() })).length(1);

/** Packs packages into a folder, with a `SHA256SUMS` file for `sha256sum --check`. Returns the file names. */
export async function packPublic(packages: readonly string[], into: string): Promise<readonly string[]> {
  await mkdir(into, { recursive: true });
  const names: string[] = [];
  const sums: string[] = [];
  for (const cwd of packages) {
    const args = ['pack', '--json', '--ignore-scripts', '--pack-destination', resolve(into)];
    const { stdout } = await execa('npm', args, { cwd });
    const name = packed.parse(JSON.parse(stdout))[0]?.filename ?? '';
    const sum = createHash('sha256')
      .update(await readFile(join(into, name)))
      .digest('hex');
    names.push(name);
    sums.push(`${sum}  ${name}\n`);
  }
  await writeFile(join(into, 'SHA256SUMS'), sums.join(''));
  return names;
}
