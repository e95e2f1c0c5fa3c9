import type { MemberAnswer } from '@moult/rolling-upgrade';
import type { UnsafeSetting } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import type { MemberFacts } from '../gather/observation.js';
import { slotName } from '../health/judge-member.js';

/**
 * Adapts a member's report for an adopted cluster. Absent nodes still count as members, because Patroni drops a stopped member from its
 * list but it rejoins by itself. PostgreSQL has no id per member, so the member id combines the cluster's system identifier with the
 * member's name.
 */
export function adoptedAnswer(
  answer: MemberAnswer,
  { database, patroni }: MemberFacts,
  nodes: readonly string[],
): MemberAnswer {
  return {
    ...answer,
    member: `${database.system}/${patroni.name}`,
    voters: [...new Set([...answer.voters, ...nodes])].sort(),
  };
}

/** Reports cluster layouts in which an upgrade would halt after it has already replaced a node. */
export function unsafeLayout(leader: MemberFacts | null, nodes: readonly string[]): readonly UnsafeSetting[] {
  if (leader === null) return [];
  const { members, patroni } = leader;
  const node = patroni.name;
  const strangers = members
    .filter(({ name }) => !nodes.includes(name))
    .map(({ name, address }) => ({
      node,
      setting: 'member',
      value: `${name} (${address})`,
      because: 'it runs on none of the adopted instances; adopt the instances of all members',
    }));
  // Whether Patroni's tags bar a member from failover. The tags of a member that is absent from Patroni's list are unknown.
  const isBarred = (other: string): boolean =>
    members.some(({ name, mayLead }) => name === other && !mayLead);
  if (!nodes.filter((other) => other !== node).every(isBarred)) return strangers;
  const because = 'the primary cannot switch over; remove the tag from one standby';
  return [...strangers, { node, setting: 'nofailover', value: 'set on every standby', because }];
}

/** The part of Patroni's dynamic configuration that concerns replication slots. */
const slotSettings = z.object({
  slots: z.record(z.string(), z.unknown()).catch({}),
  postgresql: z.object({ use_slots: z.unknown().optional(), before_stop: z.unknown().optional() }).catch({}),
});

/** Warnings about replication slots, apart from the logical ones at risk. https://patroni.readthedocs.io/en/latest/dynamic_configuration.html */
export function layoutCautions(leader: MemberFacts | null, nodes: readonly string[]): readonly string[] {
  if (leader === null) return [];
  const { slots, postgresql } = slotSettings.parse(leader.settings);
  const { slots: physical, logicalSlots = [] } = leader.database;
  const managed = new Set([...Object.keys(slots), ...nodes.map(slotName)]);
  const lost = physical.map(({ name }) => name).filter((name) => !managed.has(name));
  const cautions: string[] = [];
  if (/^(false|off|no|0)$/i.test(String(postgresql.use_slots)))
    cautions.push(
      'use_slots is off: a standby can catch up after its reboot only if wal_keep_size or the WAL archive covers that time.',
    );
  if (lost.length > 0)
    cautions.push(
      `Patroni does not move these physical replication slots to the new primary: ${lost.join(', ')}. To keep them, add them to "slots" with patronictl edit-config.`,
    );
  if (logicalSlots.length > 0 && postgresql.before_stop === undefined)
    cautions.push(
      `A consumer of ${logicalSlots.join(', ')} that stays connected without confirming changes keeps the primary from stopping, and writes wait for it. Check the consumers before a switchover, or disconnect them in Patroni's postgresql.before_stop.`,
    );
  return cautions;
}
