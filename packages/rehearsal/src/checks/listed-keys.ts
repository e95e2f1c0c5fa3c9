import { isAcknowledgedWrite } from '@moult/history-checker/internal';
import type { ReadBack, TrafficRecord } from '@moult/operator/internal/traffic';
import type { Check } from '@moult/report/internal';

// The report's headline looks both checks up by these names.
const lost = 'no acknowledged write was lost';
const written = 'workload.write had keys acknowledged';

/** Safety rule: a rehearsal without a workload has this undecided check, so it never passes. */
export const noWorkloadCheck: Check = {
  name: lost,
  held: 'undecided',
  evidence: 'lost writes were not checked, because the description has no workload',
};

/** Checks that a workload's scripts had keys acknowledged, and listed each of them afterwards. Pure. */
export function checkListedKeys(
  { operations, scriptStatus = '' }: TrafficRecord,
  listed: ReadBack,
): readonly Check[] {
  const keys = operations.filter(isAcknowledgedWrite).map(({ key }) => key);
  const evidence = `${keys.length} of ${operations.length}; ${scriptStatus}`;
  if (keys.length === 0) return [{ name: written, held: 'no', evidence }];
  return [{ name: written, held: 'yes', evidence }, checkNoneMissing(keys, listed)];
}

function checkNoneMissing(keys: readonly string[], listed: ReadBack): Check {
  if (listed.kind === 'unreadable')
    return {
      name: lost,
      held: 'undecided',
      evidence: `${listed.member} could not be read: ${listed.because}`,
    };
  const missing = [...listed.members].flatMap(([member, held]) => {
    const absent = keys.filter((key) => !held.has(key));
    const [first] = absent;
    return first === undefined
      ? []
      : `${member} lacks ${absent.length} of ${keys.length} acknowledged keys, starting with ${first}`;
  });
  if (missing.length > 0) return { name: lost, held: 'no', evidence: missing.join('; ') };
  const sources = [...listed.members.keys()].join(', ');
  return {
    name: lost,
    held: 'yes',
    evidence: `workload.list printed all ${keys.length} keys for ${sources}`,
  };
}
