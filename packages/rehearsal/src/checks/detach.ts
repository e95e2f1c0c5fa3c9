import type { Check } from '@moult/report/internal';
import type { RecordedDetach } from './evidence.js';

const name = 'no volume was detached by force';

/** Checks that no volume was force-detached, which may lose unflushed writes. The engine never requests it. Pure. */
export function detachCheck(detaches: readonly RecordedDetach[] | null): readonly Check[] {
  if (detaches === null) return [];
  const forced = detaches.filter((one) => one.forced === 'yes');
  if (forced.length > 0) {
    const evidence = forced.map(({ volume, time }) => `${volume} at ${time}`).join('; ');
    return [{ name, held: 'no', evidence }];
  }
  return [{ name, held: 'yes', evidence: `${detaches.length} detaches, none with Force` }];
}
