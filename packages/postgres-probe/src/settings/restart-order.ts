import type { MemberValues } from './read-settings.js';
import type { Values } from './wanted-settings.js';

/** The names of the wanted settings that have another value. Pure. */
export function listDiffering(values: Values, wanted: Values): readonly string[] {
  return Object.keys(wanted).filter((name) => values[name] !== wanted[name]);
}

/**
 * The next member to restart, or null if all have the wanted values. Safety rule: a standby stops replaying WAL while one of its limits is
 * below the primary's, so limits rise on the standbys first, and fall on the primary first. Pure.
 * @throws while Patroni has not applied the stored values to that member.
 */
export function chooseRestart<
  Member extends Pick<MemberValues, 'isPrimary' | 'node' | 'pendingRestart' | 'values'>,
>(members: readonly Member[], wanted: Values): Member | null {
  const primary = members.find(({ isPrimary }) => isPrimary);
  if (primary === undefined) throw new Error('no member is the primary');
  const mustWait = (name: string): boolean =>
    name.startsWith('max_') && Number(wanted[name]) < Number(primary.values[name]);
  for (const member of [...members.filter((one) => one !== primary), primary]) {
    const due = listDiffering(member.values, wanted).filter((name) => member === primary || !mustWait(name));
    if (due.length === 0) continue;
    if (due.every((name) => member.pendingRestart.includes(name))) return member;
    throw new Error(`Patroni on ${member.node} has not applied ${due.join(', ')}`);
  }
  return null;
}
