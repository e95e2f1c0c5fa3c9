import { answersOf, type Observer, sentinelState } from '@moult/member-probe';
import { linkedSignal, memberAnswer, type QueriedMember } from '@moult/member-probe/internal';
import type { MemberAnswer } from '@moult/rolling-upgrade';
import type { ObservedMember, ObservedService } from '@moult/rolling-upgrade/internal';
import type { PostgresClient } from '../client/client.js';
import type { KeyValue } from '../client/keys.js';
import { readMemberFacts } from '../gather/gather.js';
import type { ClusterObservation, MemberFacts, MemberReport } from '../gather/observation.js';
import { pageBytes, positionOf } from '../gather/position.js';
import { guardIn, retentionOf } from '../guard/guard.js';
import { listAlerts } from '../health/alerts.js';
import { consensusOf } from '../health/consensus.js';
import { judge, mayLead } from '../health/judge.js';
import { isStranded } from '../health/judge-member.js';
import { classifyReasons, strandedProblem } from '../health/reason.js';
import { judgeSlots } from '../slots/observe-slots.js';
import { warnOfRejectedPlugins } from '../slots/output-plugins.js';
import { adoptedAnswer, layoutCautions, unsafeLayout } from './adopted-layout.js';
import { warnOfEtcdVersion } from './etcd-version.js';
import type { DriverContext } from './options.js';
import { OrderChecks } from './order-checks.js';
import { cautionsOf, unsafeSettings } from './unsafe.js';

type Queried = QueriedMember<PostgresClient, MemberFacts, readonly KeyValue[]>;

/** Queries PostgreSQL and Patroni on every member. */
export function postgresObserver(
  context: DriverContext,
): Observer<PostgresClient, MemberFacts, readonly KeyValue[]> {
  const orders = new OrderChecks();
  const origin = context.adopted === true ? 'adopted' : 'created';
  return {
    status: async (client, limits) => {
      const facts = await readMemberFacts(client, { ...limits, order: 'no' });
      const hasSlots = (facts.database.logicalSlots ?? []).length > 0;
      const slots = hasSlots ? await client.logicalSlots?.(limits) : undefined;
      return slots === undefined ? facts : { ...facts, slots };
    },
    nameOf: ({ patroni }) => patroni.name,
    readSentinels: (client, limits) => client.readKeys(context.prefix, limits),
    positionOf,
    assess: async ({ at, members }) => {
      const seen = { at, members: await withOrders(members, orders) };
      const consensus = consensusOf(seen);
      const judged = judge(seen);
      const { leader } = consensus;
      const primary = members.find(({ label }) => label === leader?.patroni.name);
      const written = primary?.client ? primary.sentinels : null;
      const { nodes, adopted = false } = context;
      const slots = judgeSlots(answersOf(seen), leader, origin);
      const alerts = listAlerts(seen, leader, origin);
      const layout = adopted ? layoutCautions(leader, nodes) : [];
      return {
        answerOf: ({ label, answer, sentinels }, index) => {
          const own = memberAnswer(
            judged.members[index],
            {
              appliedIndex: Math.floor(answer.database.position / pageBytes),
              sentinel: sentinelsOn(written, sentinels),
              digest: digestOf(answer, label),
              ...(answer.database.kept === undefined ? {} : { keepsOtherData: true }),
              ...(leader === null ? {} : { mayLead: mayLead(leader, label) }),
            },
            classifyReasons(judged.members[index]?.reasons ?? [], answer.patroni, origin),
          );
          return adopted && own.kind === 'answered' ? adoptedAnswer(own, answer, nodes) : own;
        },
        listProblemsOfAbsent: (node) => (isStranded(node, leader) ? [strandedProblem] : []),
        guard: guardIn(leader?.settings),
        unsafe: [...unsafeSettings(seen, consensus, origin), ...(adopted ? unsafeLayout(leader, nodes) : [])],
        ...slots,
        alerts: [...alerts, ...slots.alerts],
        cautions: [
          ...alerts.map(({ message }) => message),
          ...cautionsOf(seen, consensus, origin),
          ...layout,
          ...slots.cautions,
          ...warnOfRejectedPlugins(leader, origin),
        ],
        ...keptBy(seen),
        ...retentionOf(leader ?? answersOf(seen)[0], origin),
        ...(await measureChecks(members, seen, orders)),
      };
    },
  };
}

/** The previous major version, if a member still has its data files. After a rollback, the others copy them. */
function keptBy(seen: ClusterObservation): Pick<ObservedService, 'facts'> {
  const [kept] = answersOf(seen).flatMap(({ database }) => database.kept ?? []);
  return kept === undefined ? {} : { facts: { kept: String(kept) } };
}

/** The progress of the unfinished index checks. */
async function measureChecks(
  members: readonly Queried[],
  seen: ClusterObservation,
  orders: OrderChecks,
): Promise<Pick<ObservedService, 'work'>> {
  const checking = answersOf(seen).filter(({ order = [] }) => order.some(({ kind }) => kind === 'unread'));
  const work = members.flatMap(({ label, client }) =>
    client !== null && checking.some(({ patroni }) => patroni.name === label)
      ? [orders.measure(label, client)]
      : [],
  );
  return work.length === 0 ? {} : { work: await Promise.all(work) };
}

/** How long an observation waits for the index check (ms). */
const indexCheckWaitMs = 300;

/**
 * Adds the result of the index check for members whose collations differ from the leader's. The leader writes the indexes, so members with
 * its collations need no check.
 */
function withOrders(members: readonly Queried[], orders: OrderChecks): Promise<readonly MemberReport[]> {
  const { leader } = consensusOf({ at: 0, members });
  return Promise.all(
    members.map(async (member) => {
      if (member.client === null) return member;
      const { client, answer } = member;
      const collations = differingCollations(answer, leader);
      if (collations.length === 0) return member;
      const facts = { ...answer, database: { ...answer.database, collations } };
      // The check continues in the background, so that the other members' results do not become stale.
      const { signal, release } = linkedSignal(undefined, indexCheckWaitMs);
      try {
        return { ...member, answer: { ...answer, order: await orders.next(client, facts, signal) } };
      } finally {
        release();
      }
    }),
  );
}

/**
 * The databases whose collation version on this member differs from that on the primary. Without a primary, it is compared with the version
 * recorded in the database's catalog.
 */
function differingCollations(
  { database: { collations: own } }: MemberFacts,
  leader: MemberFacts | null,
): MemberFacts['database']['collations'] {
  const led = leader?.database.collations ?? [];
  const hereIn = (list: typeof own, name: string): string | null =>
    list.find(({ database }) => database === name)?.here ?? null;
  const both = new Map([...led, ...own].map((one) => [one.database, one]));
  return [...both.values()].filter(({ database: name }) => hereIn(own, name) !== hereIn(led, name));
}

/** Whether a member has every sentinel that the leader has. */
function sentinelsOn(
  written: readonly KeyValue[] | null,
  own: readonly KeyValue[],
): MemberAnswer['sentinel'] {
  const each = written?.map(({ key, value }) =>
    own.some((one) => one.key === key && one.value === value) ? 'readable' : 'missing',
  );
  return sentinelState(each ?? null);
}

/**
 * The digest by which members' data is compared. Members with the same system identifier, timeline and history have the same data up to
 * their WAL positions. If the history is unread, the digest never matches another member's.
 */
function digestOf({ database: { system, timeline, history } }: MemberFacts, node: string): string {
  if (history.kind === 'unread') return `unread on ${node}`;
  return `system ${system}, timeline ${String(timeline)}, history ${history.digest}`;
}

/** Merges the health of PostgreSQL (`own`) with that of the etcd cluster that holds Patroni's leader lock (`votes`). */
export function withVotes(own: ObservedService, votes: ObservedService): ObservedService {
  return {
    ...own,
    members: own.members.map((member, index) => withVote(member, votes.members[index])),
    unsafe: [...own.unsafe, ...votes.unsafe],
    alerts: [...(own.alerts ?? []), ...(votes.alerts ?? [])],
    cautions: [...(own.cautions ?? []), ...(votes.cautions ?? []), ...warnOfEtcdVersion(votes.members)],
  };
}

/** Merges a node's etcd member into its report. The node is healthy only if both members are, and unreachable if either is. */
function withVote(own: ObservedMember, vote: ObservedMember | undefined): ObservedMember {
  if (own.answer.kind === 'silent' || vote === undefined) return own;
  if (vote.answer.kind === 'silent')
    return { ...own, answer: { ...vote.answer, because: `its vote: ${vote.answer.because}` } };
  const { healthy, voters, member, problems: ofVote = [] } = vote.answer;
  const problems = [
    ...(own.answer.problems ?? []),
    // etcd's remedies need its own client, which `connect` does not configure here.
    ...ofVote.map(({ kind, message }) => ({ kind, message: message.replace(/^it /, 'its etcd member ') })),
  ];
  return {
    ...own,
    at: Math.min(own.at, vote.at),
    answer: {
      ...own.answer,
      healthy: own.answer.healthy && healthy,
      ...(problems.length > 0 && { problems }),
      voters,
      ...(member === undefined ? {} : { member }),
    },
  };
}
