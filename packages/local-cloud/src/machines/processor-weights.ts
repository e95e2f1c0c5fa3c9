import type Docker from 'dockerode';
import type { Engine } from './engine.js';
import { containerName } from './names.js';

/** Docker's default CPU shares of a container. */
const usual = 1024;

/** The reduced CPU shares of a booting container. */
export const newMachineShares: number = usual / 8;

/** How long a container keeps its reduced CPU shares (ms). On an idle host it boots within a second and then starts its services. */
const bootMs = 5_000;

/**
 * Gives booting containers less CPU than running ones when the host is overloaded. On EC2 a booting instance takes no CPU from others, and
 * this approximates that.
 */
export interface ProcessorWeights extends Disposable {
  /** Called when a container starts booting. It gets the normal CPU shares a few seconds later. */
  booted(instanceId: string): void;
}

/** Gives a booted container the normal CPU shares. */
export async function restoreShares(container: Docker.Container): Promise<void> {
  await container.update({ CpuShares: usual });
}

export function createProcessorWeights(engine: Engine, cloudId: string): ProcessorWeights {
  const timers = new Set<NodeJS.Timeout>();
  return {
    booted: (instanceId) => {
      const timer = setTimeout(() => {
        timers.delete(timer);
        const container = engine.getContainer(containerName(cloudId, instanceId));
        // Ignore a failure to restore the CPU shares, because the container may have been removed.
        restoreShares(container).catch(() => undefined);
      }, bootMs).unref();
      timers.add(timer);
    },
    [Symbol.dispose]: () => {
      for (const timer of timers) clearTimeout(timer);
      timers.clear();
    },
  };
}
