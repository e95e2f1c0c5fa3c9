import type { Laboratory } from '@moult/laboratory';
import { keepDiscarding, startLoad } from '@moult/rehearsal';
import type { ObservedLoad } from '@moult/report/internal';
import { type HeavyLoad, requireCapability } from '@moult/service';
import type { SmallService } from '../own-cluster/small-cluster.js';

/** A running heavy load. Disposal stops it and closes its SSH sessions. */
export interface RunningLoad extends AsyncDisposable {
  readonly stop: () => ObservedLoad;
}

/** Starts the load of `rehearse --load heavy` on a cluster of the laboratory, and resolves at its first acknowledged write. */
export async function startHeavyLoad(
  lab: Laboratory,
  environment = 'dev',
  cluster?: string,
): Promise<RunningLoad> {
  const heavyLoad = await loadGenerator(lab);
  await using resources = new AsyncDisposableStack();
  const { reach } = resources.use(await lab.openForObservation(environment, cluster));
  resources.use(keepDiscarding(reach));
  const load = resources.use(await startLoad(heavyLoad, reach));
  const kept = resources.move();
  return { stop: () => load.stop(), [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** Returns the volumes and settings that a small cluster needs for the load. */
export async function sizeForHeavyLoad(lab: Laboratory): Promise<SmallService> {
  const { volumeGiB, localSettings } = await loadGenerator(lab);
  return { name: lab.service.name, volumeGiB, settings: localSettings };
}

async function loadGenerator({ service }: Laboratory): Promise<HeavyLoad> {
  const { heavyLoad } = await requireCapability(service, 'workload')();
  if (heavyLoad === undefined) throw new Error(`${service.name} has no heavy load`);
  return heavyLoad;
}
