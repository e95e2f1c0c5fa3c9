import { basename } from 'node:path';
import { type LogPosition, requeryLagging } from '@moult/member-probe/internal';
import type { MemberAnswer, ServiceTraits } from '@moult/rolling-upgrade';
import type { ObservationFocus, ObservedService, UnsafeSetting } from '@moult/rolling-upgrade/internal';
import { succeeds } from './files.js';
import type { Description } from './format/description.js';
import type { LoadedDescription } from './format/load.js';
import { combineData } from './members/data-health.js';
import { findMissingPath, nameFile, warnOfMissingPath } from './members/find-mistake.js';
import { type QueryContext, queryMembers, statusOnly, type Unknown } from './members/query.js';
import type { MemberState } from './members/state.js';
import { cautionsOf, nameLevelFact, nameUpgradeFact } from './rules.js';

/** Observes the members of a described service. `traits` are those of the plan. */
export async function observeService(
  context: QueryContext & { readonly loaded: LoadedDescription; readonly traits: ServiceTraits },
  nodes: readonly string[],
  focus?: ObservationFocus,
): Promise<ObservedService> {
  const { loaded, traits, description, connection } = context;
  const at = connection.now();
  const states = await requeryLagging(
    await queryMembers(context, nodes, focus),
    positionOf,
    (state) => rereadPosition(context, state),
    { maxLag: focus?.maxLag },
  );
  const answered = states.filter((state) => state.kind === 'answered');
  const data = focus === undefined ? description.data && combineData(description.data, answered) : undefined;
  const work = answered.flatMap((state) => state.work ?? []);
  const file = basename(loaded.path);
  const missingPath = await findMissingPath(context, file, states, focus);
  return {
    members: states.map(({ node, ...state }) => ({
      node,
      at,
      answer: state.kind === 'silent' ? nameFile(state, file) : toAnswer(state, context),
    })),
    guard: { kind: 'not-needed' },
    ...(data && { data }),
    ...(work.length > 0 && { work }),
    ...(missingPath && { missingPath }),
    cautions: [
      ...cautionsOf(loaded),
      ...(focus === undefined ? warnOfMissingPath(states, missingPath) : []),
      ...(focus === undefined ? listWarnings(answered, connection.nodes) : []),
    ],
    unsafe: [
      ...checkDigest(loaded, traits.descriptionDigest),
      ...answered.flatMap(({ node, unmet }) => unmet.map((one) => ({ node, ...one }))),
    ],
    ...(description.leader === undefined && {
      // Where the data is, only `safeToStop` knows. The engine ensures that no second node is down.
      groups: [{ name: 'the cluster', members: connection.nodes, needs: connection.nodes.length - 1 }],
      ...(new Set(answered.map(({ same }) => same)).size > 1 && {
        waitsFor: ['the members report different clusters'],
      }),
    }),
    ...(focus === undefined && listFacts(description, answered)),
  };
}

/** A description reports no terms. Without a leader, no member has a position. */
function positionOf(state: MemberState | Unknown): LogPosition | null {
  if (state.kind === 'silent' || state.isLeaderless === true) return null;
  return { index: state.position, leaderTerm: state.leader === state.node ? 0 : null };
}

/** Only the position is updated, because a member's other values may come from calls that it shares with the others. */
async function rereadPosition(
  context: QueryContext,
  state: MemberState | Unknown,
): Promise<MemberState | Unknown> {
  const [later] = await queryMembers({ ...context, trace: undefined }, [state.node], statusOnly);
  return state.kind === 'answered' && later?.kind === 'answered'
    ? { ...state, position: later.position }
    : state;
}

/** Safety rule: if the description has changed since the plan was approved, no further member is stopped. */
function checkDigest(loaded: LoadedDescription, plannedDigest: string | undefined): readonly UnsafeSetting[] {
  const isPlanned = plannedDigest === loaded.digest || succeeds(loaded, plannedDigest);
  const because =
    'the description differs from the one in the plan; restore it and resume, or abort and upgrade again';
  return isPlanned
    ? []
    : [{ node: basename(loaded.path), setting: 'digest', value: loaded.digest.slice(0, 12), because }];
}

function listWarnings(states: readonly MemberState[], nodes: readonly string[]): readonly string[] {
  return [
    ...(nodes.length === 1 ? ['The service is unavailable while its only node is replaced.'] : []),
    ...states.flatMap(({ node, safeToStop = [] }) =>
      safeToStop.length === 0 ? [] : `${node} is not safe to stop now: ${safeToStop.join('; ')}.`,
    ),
  ];
}

/** The facts that the rules for upgrades and rollbacks read. */
function listFacts(
  { finalize }: Description,
  states: readonly MemberState[],
): Pick<ObservedService, 'facts'> {
  const failed = states.flatMap(({ version, safeToUpgrade = [] }) =>
    safeToUpgrade.flatMap((because, check) =>
      because === null ? [] : [[nameUpgradeFact(check, version), because] as const],
    ),
  );
  const levels = states.flatMap(({ levels: own = {} }) =>
    Object.entries(own).map(([feature, series]) => [nameLevelFact(feature), series] as const),
  );
  const facts = {
    ...Object.fromEntries([...failed, ...levels]),
    ...(finalize !== undefined && { finalized: summarizeFinalized(states) }),
  };
  return Object.keys(facts).length === 0 ? {} : { facts };
}

function summarizeFinalized(states: readonly MemberState[]): 'no' | 'unknown' | 'yes' {
  const [result, other] = new Set(states.map(({ finalize }) => finalize));
  if (typeof result !== 'boolean' || other !== undefined) return 'unknown';
  return result ? 'yes' : 'no';
}

function toAnswer(
  state: Omit<MemberState, 'node'>,
  context: QueryContext & { readonly traits: ServiceTraits },
): MemberAnswer {
  const { problems, version, fullVersion = version, member, role, caughtUp } = state;
  const waitsFor = context.description.caughtUp && (caughtUp ?? ['it has not been checked yet']);
  return {
    kind: 'answered',
    healthy: problems.length === 0,
    ...(problems.length > 0 && { problems }),
    // A plan of an earlier version of Moult expects the suffix.
    version: context.traits.plainVersions === true ? version : fullVersion,
    ...toView(state, context.connection.nodes),
    ...toSentinel(state.marker),
    ...(member !== undefined && { member }),
    ...(role && { role }),
    ...toStopChecks(state),
    ...(waitsFor && { waitsFor }),
  };
}

function toStopChecks({
  safeToStop,
  downtime,
  whyDowntimeUnknown,
}: Omit<MemberState, 'node'>): Partial<MemberAnswer> {
  return {
    ...(safeToStop && { stopBlockers: safeToStop }),
    ...(downtime && { downtime }),
    ...(whyDowntimeUnknown !== undefined && { whyDowntimeUnknown }),
  };
}

function toView(
  { isLeaderless, leader, voters, nonVoters, position, same }: Omit<MemberState, 'node'>,
  nodes: readonly string[],
): Partial<MemberAnswer> & Pick<MemberAnswer, 'voters'> {
  if (isLeaderless === true)
    return { voters: [...new Set([...nodes, ...voters])], sees: voters, waitsFor: [] };
  return {
    leader,
    voters,
    ...(nonVoters && { nonVoters }),
    appliedIndex: position,
    ...(same !== undefined && { digest: same }),
  };
}

/** The marker's value is the plan's hash and one more word. */
function toSentinel(marker: string | undefined): Pick<MemberAnswer, 'sentinel' | 'sentinelOf'> {
  const [, plan] = /^(\S+) \S+$/.exec(marker ?? '') ?? [];
  if (plan !== undefined) return { sentinel: 'readable', sentinelOf: plan };
  return { sentinel: marker === undefined ? 'unread' : 'missing' };
}
