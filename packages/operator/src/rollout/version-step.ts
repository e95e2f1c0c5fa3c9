import type { ServiceDefinition } from '@moult/service';
import { noMembersSeen } from './members.js';

/** A warning if the upgrade between these versions cannot be rolled back; otherwise empty. Pure. */
export function versionStep(
  from: string,
  to: string,
  service: Pick<ServiceDefinition, 'name' | 'rules'>,
): readonly string[] {
  if (from === to) return [];
  const rules = service.rules(noMembersSeen, to);
  const step = `${service.name} ${from} → ${to}`;
  const forth = rules.versionPath(from, to, []);
  if (forth.kind === 'refused' && forth.converts !== undefined)
    return [`${step} cannot be rolled back without losing the writes made after the conversion.`];
  const back = (spread: 'mixed' | 'upgraded'): ReturnType<typeof rules.wayBack> =>
    rules.wayBack({ from: to, to: from, spread });
  const complete = back('upgraded');
  if (complete.kind === 'allowed') return [];
  const when = back('mixed').kind === 'allowed' ? ' once the last node is upgraded' : '';
  return [`${step} cannot be rolled back${when}: ${complete.because}.`];
}
