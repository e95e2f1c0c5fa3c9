import { createHash } from 'node:crypto';
import type { MemberAnswer } from '@moult/rolling-upgrade';
import type { MemberProblem, ObservedService, UnsafeSetting } from '@moult/rolling-upgrade/internal';
import { type Identity, type MemberFacts, readHintWindowMs } from '../client/facts.js';

/** Gossip states of nodes that are no longer members. */
const departed: ReadonlySet<string> = new Set(['LEFT', 'removed']);

/** The gossip states in which a member is not gaining or giving up token ranges. */
const stationary: ReadonlySet<string> = new Set(['NORMAL', 'shutdown', 'starting', 'hibernate', ...departed]);

/**
 * Builds a member's id from its Cassandra host id and a digest of what else decides which data it holds: cluster, data centre, rack and
 * tokens.
 */
export function memberId({ hostId, cluster, datacenter, rack, tokens }: Identity): string {
  const placement = JSON.stringify([cluster, datacenter, rack, tokens.toSorted()]);
  return `${hostId}/${createHash('sha256').update(placement).digest('hex').slice(0, 8)}`;
}

/**
 * Builds one member's health report, without the result of its sentinel (marker row) check. `up` are the nodes that the member considers
 * up, and `all` the members that responded.
 */
export function answerOf(
  facts: MemberFacts,
  up: ReadonlySet<string>,
  all: readonly MemberFacts[],
): Omit<MemberAnswer, 'sentinel'> {
  const { node, statuses, version } = facts;
  const members = [...statuses].flatMap(([name, status]) => (departed.has(status) ? [] : name)).toSorted();
  const sees = members.filter((name) => up.has(name));
  const problems = findProblems(statuses.get(node), sees);
  return {
    kind: 'answered',
    healthy: problems.length === 0,
    ...(problems.length > 0 && { problems }),
    version,
    voters: members,
    sees,
    waitsFor: all.flatMap((peer) => {
      if (peer.hints.some((one) => one.node === node)) return `${peer.node} holds hints for it`;
      return peer.isSendingHints && peer !== facts ? `${peer.node} is sending hints` : [];
    }),
    member: memberId(facts),
  };
}

const gossipDisabled: MemberProblem = {
  kind: 'blocked',
  message: 'its gossip is disabled, so its peers count it as down',
  remedy: {
    instruction: 'Unless this is intended, enable its gossip.',
    command: { via: 'ssh', words: ['sudo', 'nodetool', 'enablegossip'] },
  },
};

function findProblems(status: string | undefined, sees: readonly string[]): readonly MemberProblem[] {
  if (status === 'shutdown') return [gossipDisabled];
  if (status !== 'NORMAL') {
    const isJoining = status === 'starting' || status?.startsWith('BOOT') === true;
    return [{ kind: isJoining ? 'catching-up' : 'unknown', message: `its state is ${status ?? 'unknown'}` }];
  }
  // A member that sees no peer counts as unhealthy. Its view does not make the peers unhealthy.
  return sees.length > 1 ? [] : [{ kind: 'no-quorum', message: 'it sees none of its peers as up' }];
}

/**
 * The cluster-wide findings: the hint window, unsafe settings and reasons to wait. The nodes in `ownRepairs` are running a data repair of
 * Moult's. That is no reason to wait, because it is repeated if a node stops.
 */
export function clusterFindings(
  all: readonly MemberFacts[],
  ownRepairs: readonly string[] = [],
): Pick<ObservedService, 'catchUp' | 'unsafe' | 'waitsFor'> {
  const windows = all.flatMap(({ node, settings }) => {
    const windowMs = readHintWindowMs(settings);
    return windowMs === null ? [] : [{ node, setting: 'max_hint_window', windowMs, remedy: 'Raise it' }];
  });
  const [catchUp] = windows.toSorted((one, other) => one.windowMs - other.windowMs);
  return {
    unsafe: all.flatMap(unsafeOf),
    waitsFor: [
      ...new Set([...schemaDisagreements(all), ...all.flatMap((facts) => activityOf(facts, ownRepairs))]),
    ],
    ...(catchUp === undefined ? {} : { catchUp }),
  };
}

/** The setting values under which a member stores every hint. */
const keepsHints: Readonly<Record<string, RegExp>> = {
  hinted_handoff_enabled: /^true$/,
  hinted_handoff_disabled_datacenters: /^\[]$/,
  max_hints_size_per_host: /^0\D*$/,
};

function unsafeOf({ node, settings }: MemberFacts): readonly UnsafeSetting[] {
  const because = 'a returning node could lack writes that it missed';
  return [...settings].flatMap(([setting, value]) =>
    keepsHints[setting]?.test(value) === false ? { node, setting, value, because, by: 'image' } : [],
  );
}

function activityOf(facts: MemberFacts, ownRepairs: readonly string[]): readonly string[] {
  const { node, isStreaming, isStreamingRepair, isRepairing, statuses } = facts;
  return [
    ...(isStreaming || (isStreamingRepair && ownRepairs.length === 0) ? [`${node} is streaming data`] : []),
    ...(isRepairing && !ownRepairs.includes(node) ? [`a data repair runs on ${node}`] : []),
    ...[...statuses].flatMap(([name, status]) =>
      stationary.has(status) ? [] : `${name} is in the state ${status}`,
    ),
  ];
}

/**
 * Reports members whose schema versions differ. Only members of the same major version are compared, because different major versions do
 * not exchange schemas.
 */
function schemaDisagreements(all: readonly MemberFacts[]): readonly string[] {
  const majorOf = ({ release }: MemberFacts): string => release.split('.')[0] ?? '';
  return all.flatMap((one) => {
    const first = all.find((other) => majorOf(other) === majorOf(one)) ?? one;
    return first.schema === one.schema ? [] : `${one.node} and ${first.node} disagree on the schema`;
  });
}
