import { describeRefusal, type Progress, type ServiceRules, type ServiceSeen } from '@moult/rolling-upgrade';
import { CommandFailed } from '../program/command-failed.js';

/**
 * Applies the service's downgrade rules before a rollback aborts the upgrade. A member that does not respond counts with the version
 * that the journal saw it serve, or else with the old one.
 * @throws {CommandFailed} (4) if the old version cannot read the data.
 */
export function refuseDowngrade(
  rules: Pick<ServiceRules, 'wayBack'>,
  { members, facts }: Pick<ServiceSeen, 'facts' | 'members'>,
  { to, subjects }: { readonly to: string; readonly subjects: Progress['subjects'] },
): void {
  const versions = members.map(({ node, answer }) => {
    if (answer.kind === 'answered') return answer.version;
    const start = subjects[node]?.steps['start-service'];
    return start?.kind === 'passed' ? String(start.result['served'] ?? to) : to;
  });
  const spread = versions.includes(to) ? 'mixed' : 'upgraded';
  for (const from of versions.filter((version) => version !== to)) {
    const ruling = rules.wayBack({ from, to, spread, ...(facts === undefined ? {} : { facts }) });
    if (ruling.kind === 'allowed') continue;
    const refusal = { kind: 'no-way-back', from, to, because: ruling.because } as const;
    throw CommandFailed.of(refusal.kind, 4, [describeRefusal(refusal), 'The upgrade is not aborted.']);
  }
}
