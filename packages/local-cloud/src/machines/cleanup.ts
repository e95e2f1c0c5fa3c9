import { withdraw, withdrawDead } from '../running-clouds.js';
import { openEngine } from './engine.js';
import { isAlive, defaultRegistryDir, listRegisteredClouds, unregister } from './registry.js';
import { sweep } from './sweep.js';

/** The cleanup result for one cloud. `running` means that its process is alive, so it was kept. */
export interface CleanedCloud {
  readonly cloudId: string;
  readonly kind: 'removed' | 'running';
  /** The id of the cloud's owning process. */
  readonly pid: number;
}

/**
 * Removes the resources of clouds whose process is dead and, with `force`, of running clouds too (without killing their processes). Only
 * resources that are marked with a registered cloud's id are touched.
 */
export async function cleanup(
  options: { readonly force?: boolean; readonly registryDir?: string } = {},
): Promise<CleanedCloud[]> {
  const registryDir = options.registryDir ?? defaultRegistryDir;
  const engine = openEngine();
  const outcome: CleanedCloud[] = [];
  for (const owner of await listRegisteredClouds(registryDir)) {
    const { cloudId, stateDir, pid } = owner;
    const spared = !options.force && (await isAlive(owner));
    if (!spared) {
      await sweep(engine, { cloudId, registryDir, stateDir });
      await withdraw(registryDir, cloudId);
      await unregister(registryDir, cloudId);
    }
    outcome.push({ cloudId, kind: spared ? 'running' : 'removed', pid });
  }
  await withdrawDead(registryDir);
  return outcome;
}
