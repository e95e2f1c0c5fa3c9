import { Command } from 'commander';
import { builtInServices } from '../built-in.js';
import type { ClusterRelease } from '@moult/operator/internal';
import { addCatalogueCommands } from './cluster-commands.js';
import { runProgram } from './run-program.js';

/** A release that is loaded on demand, to keep `--help` fast. */
export interface ReleaseToLoad extends Pick<ClusterRelease, 'image' | 'name' | 'package'> {
  readonly load: () => Promise<ClusterRelease>;
}

/** Runs the command line of one release: `infra-v1 create`, `infra-v2 upgrade`. Returns the exit code. */
export async function releaseProgram(
  release: ClusterRelease | ReleaseToLoad,
  args: readonly string[],
  environment: NodeJS.ProcessEnv = process.env,
): Promise<number> {
  const { name, image, package: published } = release;
  return runProgram((ended) => {
    const top = new Command(name)
      .description(
        `creates a cluster with the image ${image.name} ${image.version}, and upgrades it; its data stays`,
      )
      .version(published.version);
    addCatalogueCommands(top, { spelling: 'release', launcher: `ENV=prod ${name}` }, async (parsed) => {
      const [loaded, { runOnRelease }] = await Promise.all([
        'load' in release ? release.load() : release,
        import('./run-command.js'),
      ]);
      const serviceNames = builtInServices.map((service) => service.name);
      ended(await runOnRelease(parsed, { release: loaded, args: args.slice(1), environment, serviceNames }));
    });
    return top;
  }, args);
}
