import { existsSync } from 'node:fs';
import { mkdir, readFile, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { z } from 'zod';

const tarballsSchema = z.array(z.object({ name: z.string(), filename: z.string() }));
const manifestSchema = z.object({ dependencies: z.record(z.string(), z.string()).default({}) });

/**
 * Installs built packages from their tarballs into `target`, without the network. `folders` are relative to the repository at `root`.
 * Third-party packages are linked from the repository. Only declared dependencies and `tools` are, so that a missing declaration fails.
 */
export async function installPacked(
  root: string,
  folders: readonly string[],
  target: string,
  tools: readonly string[],
): Promise<void> {
  const pack = ['pack', '--json', '--offline', '--ignore-scripts', '--pack-destination', target];
  const { stdout } = await execa('npm', [...pack, ...folders.map((one) => `./${one}`)], { cwd: root });
  const linked = new Set(tools);
  for (const { name, filename } of tarballsSchema.parse(JSON.parse(stdout))) {
    const installed = join(target, 'node_modules', name);
    await mkdir(installed, { recursive: true });
    await execa('tar', ['-xzf', join(target, filename), '-C', installed, '--strip-components=1']);
    const manifest = manifestSchema.parse(
      JSON.parse(await readFile(join(installed, 'package.json'), 'utf8')),
    );
    for (const dependency of Object.keys(manifest.dependencies))
      if (!dependency.startsWith('@moult/')) linked.add(dependency);
  }
  for (const name of linked) {
    const link = join(target, 'node_modules', name);
    await mkdir(dirname(link), { recursive: true });
    // npm installs some dependencies in a package's own node_modules instead of at the workspace root.
    const nested = folders.map((one) => join(root, one, 'node_modules', name)).find(existsSync);
    await symlink(nested ?? join(root, 'node_modules', name), link);
  }
}
