import { answersOf } from '@moult/member-probe';
import { judgeCluster, membersAskedTwice } from '@moult/member-probe/internal';
import type { ClusterSettings } from '../client/patroni.js';
import type { ClusterObservation, MemberFacts } from '../gather/observation.js';
import { type Consensus, consensusOf } from './consensus.js';
import { type ClusterHealth, defaultBounds, type HealthBounds } from './health.js';
import { isSynchronous, judgeMember } from './judge-member.js';
import type { ClusterReason } from './reason.js';

/**
 * Evaluates the health of an observed cluster. Pure. Every voter must have been queried, must have responded itself, and must agree with
 * the others. Anything unknown counts as unhealthy.
 */
export function judge(seen: ClusterObservation, bounds: HealthBounds = defaultBounds): ClusterHealth {
  const consensus = consensusOf(seen);
  const members = seen.members.map((report) => judgeMember(report, { at: seen.at, consensus, bounds }));
  const healthy = members.filter(({ kind }) => kind === 'healthy').map(({ member }) => member);
  return judgeCluster(members, {
    at: seen.at,
    leader: consensus.leader?.patroni.name ?? null,
    term: consensus.timeline,
    voters: consensus.voters,
    versions: answersOf(seen).map(({ database }) => database.version),
    notes: notesOf(seen, consensus),
    membership: [...membersAskedTwice(members), ...unasked(seen)],
    others: takeover(consensus, healthy),
  });
}

/** The reasons why no standby could take over with every acknowledged commit if the primary failed now. */
function takeover({ leader }: Consensus, healthy: readonly string[]): readonly ClusterReason[] {
  if (leader === null) return [{ kind: 'nobody-leads' }];
  const { members, patroni, settings, database } = leader;
  const mode = synchronousMode(settings);
  const hasSynchronousStandby = database.standbys.some(
    ({ state, sync }) => state === 'streaming' && (sync === 'sync' || sync === 'quorum'),
  );
  const able = members.filter(({ name }) => name !== patroni.name && mayLead(leader, name));
  return [
    ...(patroni.paused ? [{ kind: 'paused' } as const] : []),
    ...(mode === 'off' || hasSynchronousStandby
      ? []
      : [{ kind: 'no-synchronous-standby', strict: mode === 'strict' } as const]),
    ...(able.some(({ name }) => healthy.includes(name)) ? [] : [{ kind: 'no-candidate' } as const]),
  ];
}

/** Whether Patroni would promote this member: no tag bars it, and it is synchronous if synchronous mode is on. */
export function mayLead(leader: MemberFacts, name: string): boolean {
  if (name === leader.patroni.name) return true;
  const isAllowed = leader.members.some((one) => one.name === name && one.mayLead);
  return isAllowed && (synchronousMode(leader.settings) === 'off' || isSynchronous(leader, name));
}

/** Patroni's synchronous replication mode. https://patroni.readthedocs.io/en/latest/replication_modes.html */
export function synchronousMode(settings: ClusterSettings): 'off' | 'on' | 'strict' {
  const isOn = (value: unknown): boolean => /^(true|on|yes|1|quorum)$/i.test(String(value));
  if (!isOn(settings['synchronous_mode'])) return 'off';
  return isOn(settings['synchronous_mode_strict']) ? 'strict' : 'on';
}

/** Reports members that were not queried, because their health is unknown. */
function unasked(seen: ClusterObservation): readonly ClusterReason[] {
  const facts = answersOf(seen);
  const answered = new Set(facts.map(({ patroni }) => patroni.name));
  const listed = new Map(facts.flatMap(({ members }) => members.map((one) => [one.name, one] as const)));
  const missing = [...listed.values()].filter(({ name }) => !answered.has(name));
  // Report no member as "not queried" if the addresses that did not respond could account for all missing members.
  if (missing.length <= seen.members.length - facts.length) return [];
  return missing.map(({ name, address }) => ({ kind: 'unasked', member: name, address }));
}

/** Information for the operator that does not affect health. */
function notesOf(seen: ClusterObservation, { leader }: Consensus): readonly string[] {
  const written = answersOf(seen).filter(({ database }) => database.collations.length > 0);
  const bare = answersOf(seen).filter(({ database }) => database.checksums === 'off');
  return [
    ...(leader !== null && synchronousMode(leader.settings) === 'off'
      ? ['replication is asynchronous: a failover can lose the last acknowledged commits']
      : []),
    ...written.map(({ patroni, database: { collations, rebuildsIndexes } }) => {
      const names = collations.map(({ database }) => database).join(', ');
      const next =
        rebuildsIndexes === true ? 'the leader rebuilds them' : 'reindex and refresh the collation version';
      return `${patroni.name} has different locales from those that built the indexes of ${names}: once all members have them, ${next}`;
    }),
    ...(bare.length === 0 ? [] : ['data checksums are off: damage by a disk stays unnoticed']),
  ];
}
