import type { Check } from '@moult/report/internal';
import type { Evidence } from './evidence.js';

const name = 'the data written before the upgrade is on every member';

/** Checks that every member holds the values written before the upgrade, which detects an empty volume. Pure. */
export function loadedCheck({ values, readBack }: Evidence['loaded']): Check {
  if (readBack.kind === 'unreadable') {
    const { member, key, because } = readBack;
    return { name, held: 'undecided', evidence: `${key} could not be read on ${member}: ${because}` };
  }
  const missing = [...readBack.members].flatMap(([member, held]) => {
    const other = [...values].filter(([key, value]) => held.get(key)?.value !== value);
    const [first] = other;
    return first === undefined
      ? []
      : [`${member} lacks ${other.length} of ${values.size} values, starting with ${first[0]}`];
  });
  if (missing.length > 0) return { name, held: 'no', evidence: missing.join('; ') };
  return { name, held: 'yes', evidence: `${values.size} values on each of ${readBack.members.size} members` };
}
