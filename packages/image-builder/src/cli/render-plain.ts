import type { Watch } from '../build/events.js';
import { stepsAsWaits, Waits } from '../build/waits.js';
import { lineRenderer } from './render.js';

/** How often to check for due progress lines (ms). */
const pollIntervalMs = 1_000;

/** Renders progress for a log file: one line per finished step, and periodic lines during a long step. */
export function plainRenderer(write: (line: string) => void, options: { readonly verbose: boolean }): Watch {
  const lines = lineRenderer(write, options);
  const waits = new Waits(() => performance.now());
  const steps = stepsAsWaits(waits);
  let timer: NodeJS.Timeout | undefined;
  return (event) => {
    steps(event);
    lines(event);
    if (event.kind === 'step-started') {
      clearInterval(timer);
      timer = setInterval(() => {
        for (const line of waits.due()) write(`           ... ${line}`);
      }, pollIntervalMs).unref();
    }
    if (event.kind === 'step-done' || event.kind === 'step-failed') clearInterval(timer);
  };
}
