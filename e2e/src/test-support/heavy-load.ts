import type { Laboratory } from '@moult/laboratory';
import { startLoad } from '@moult/rehearsal';
import type { ObservedLoad } from '@moult/report/internal';
import { requireCapability } from '@moult/service';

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
  const { heavyLoad } = await requireCapability(lab.service, 'workload')();
  if (heavyLoad === undefined) throw new Error(`${lab.service.name} has no heavy load`);
  await using resources = new AsyncDisposableStack();
  const { reach } = resources.use(await lab.openForObservation(environment, cluster));
  const load = resources.use(await startLoad(heavyLoad, reach));
  const kept = resources.move();
  return { stop: () => load.stop(), [Symbol.asyncDispose]: () => kept.disposeAsync() };
}
