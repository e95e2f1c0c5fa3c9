import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { z } from 'zod';
import type { Engine } from './engine.js';
import { label } from './names.js';

const eventSchema = z.object({ Actor: z.object({ Attributes: z.record(z.string(), z.string()) }) });

/** The delay before reopening the event stream, which breaks if the engine restarts (ms). */
const reopenMs = 500;

/**
 * Reports exits of this cloud's containers from Docker's event stream. A broken stream is reopened, and `onReopen` lets the caller check
 * for missed exits.
 */
export async function watchExits(
  engine: Engine,
  cloudId: string,
  told: { readonly onDie: (instanceId: string) => void; readonly onReopen: () => void },
): Promise<Disposable> {
  let closed = false;
  let stream: Readable | undefined;
  let timer: NodeJS.Timeout | undefined;

  const open = async (): Promise<void> => {
    const filters = JSON.stringify({
      type: ['container'],
      event: ['die'],
      label: [`${label.cloud}=${cloudId}`],
    });
    stream = (await engine.getEvents({ filters } as object)) as unknown as Readable;
    if (closed) stream.destroy();
    stream.on('error', () => undefined);
    stream.once('close', () => {
      if (!closed) timer = setTimeout(reopen, reopenMs).unref();
    });
    createInterface({ input: stream }).on('line', (line) => {
      const event = eventSchema.safeParse(JSON.parse(line));
      const instanceId = event.data?.Actor.Attributes[label.machine];
      if (instanceId !== undefined) told.onDie(instanceId);
    });
  };
  const reopen = (): void => {
    open().then(told.onReopen, () => {
      if (!closed) timer = setTimeout(reopen, reopenMs).unref();
    });
  };

  await open();
  return {
    [Symbol.dispose]: () => {
      closed = true;
      clearTimeout(timer);
      stream?.destroy();
    },
  };
}
