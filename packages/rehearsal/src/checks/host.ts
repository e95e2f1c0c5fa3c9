import type { Check, Stretch } from '@moult/report/internal';
import { type HostLoad, seconds, waitsIn } from '../host/waits.js';

/** Reports how long each process waited for the host's CPU or disk. Empty if nothing could be measured. Pure. */
export function hostCheck({ measured, waits, pressure }: HostLoad, window: Stretch): readonly Check[] {
  if (measured.length === 0) return [];
  const each = [...measured].sort().map(
    (who) =>
      `${who} ${seconds(
        waitsIn(
          waits.filter((one) => one.who === who),
          window,
        ).ms,
      )}`,
  );
  const stalled =
    pressure === null
      ? ''
      : `; some process was waiting for a CPU ${(100 * pressure).toFixed(0)} % of the time`;
  return [
    {
      name: 'the load on this host was measured',
      held: 'yes',
      evidence: `waits during ${seconds(window.to - window.from)}: ${each.join(', ')}${stalled}`,
    },
  ];
}
