import { terminalLine } from '@moult/image-builder/internal';
import { printPlan } from '@moult/rolling-upgrade';
import {
  type Deadlines,
  hasLeader,
  isDescribed,
  isUnproved,
  type Observation,
  type Plan,
  spanText,
} from '@moult/rolling-upgrade/internal';
import { renameRoles, type RoleNames } from './role-names.js';

/** The names that a stored plan lacks. */
export interface PlanNames {
  /** The operating system of each image, by its id. */
  readonly systems?: ReadonlyMap<string, string>;
  readonly roles?: RoleNames;
}

/**
 * Formats a plan for approval: the order of the nodes and its reasons, the changes, the checks before and after each node, and the bake
 * times. Pure.
 */
export function planLines(plan: Plan, seen: Observation, names: PlanNames = {}): readonly string[] {
  const gates = plan.resize === undefined ? gateLines(plan) : [];
  return [...runPlanLines(plan, seen, names), ...gates.map((line) => renameRoles(line, names.roles))];
}

/** Formats the plan at the start of a run: the order of the nodes and its reasons, and the changes. Pure. */
export function runPlanLines(plan: Plan, seen: Observation, names: PlanNames): readonly string[] {
  if (plan.resize !== undefined) return [...printedPlan(plan), ...describeAddresses(plan, seen, names)];
  const moves = plan.moves.map((move) => ({ ...move, because: renameRoles(move.because, names.roles) }));
  return [
    ...printedPlan({ ...plan, moves, skipped: renameSkipped(plan, names) }),
    ...(plan.strategy === 'restart' ? [] : changeLines(plan, seen, names)),
  ];
}

/** Formats a plan without its ids, gates and routine reasons. Cautions, checks and calls are kept. Pure. */
export function shortPlanLines(plan: Plan, seen: Observation, names: PlanNames): readonly string[] {
  const moves = plan.moves.map((move) => {
    const { place, because } = move;
    const role = place === 'leader' || place === 'follower' ? (names.roles?.[place] ?? place) : 'member';
    const isRoutine =
      ['upgrade', 'rollback'].includes(plan.intent) && !['absent', 'unhealthy'].includes(place);
    return {
      ...move,
      because: isRoutine
        ? `${role}: ${describeChange(plan, move, seen, names)}`
        : renameRoles(because, names.roles),
    };
  });
  const lines = printedPlan({ ...plan, moves, skipped: renameSkipped(plan, names) }).filter(
    (line) => line !== `plan ${plan.hash.slice(0, 12)}`,
  );
  if (plan.resize !== undefined) return [...lines, ...describeAddresses(plan, seen, names)];
  // The first line names the image after its colon.
  const [target = '', ...rest] = lines;
  return [target.replace(/: image .*/, ''), ...rest];
}

function renameSkipped({ skipped }: Plan, { roles }: PlanNames): Plan['skipped'] {
  return skipped.map((skip) => ({ ...skip, because: renameRoles(skip.because, roles) }));
}

/** The image that a node runs before its move. For a replaced root volume, the plan has it. Pure. */
export function findImageBefore({ from, was }: Plan['moves'][number], seen: Observation): string | undefined {
  return was?.image ?? seen.cloud.instances.find(({ id }) => id === from)?.image;
}

/** A node's service version and operating system, each with its new value if it changes. */
function describeChange(
  { intent, service, serviceVersion, image }: Plan,
  move: Plan['moves'][number],
  seen: Observation,
  { systems }: PlanNames,
): string {
  const formatChange = (before = 'unknown', after = 'unknown'): string =>
    intent === 'create' || before === after ? after : `${before} → ${after}`;
  const answer = seen.service.members.find(({ node }) => node === move.node)?.answer;
  const version = `${service.name} ${formatChange(answer?.kind === 'answered' ? answer.version : undefined, serviceVersion)}`;
  const [before, after] = [findImageBefore(move, seen) ?? '', image.id].map((id) => systems?.get(id));
  return (before ?? after) === undefined ? version : `${version}, ${formatChange(before, after)}`;
}

/** Explains why no node would be replaced, and lists the cautions for the next rollout. Pure. */
export function idleLines({
  because,
  cautions,
}: {
  readonly because: readonly string[];
  readonly cautions: readonly string[];
}): readonly string[] {
  return ['no node would be replaced:', ...because.map((one) => `  ${one}`), ...cautions.map(cautionLine)];
}

/** Formats a plan. Names and cautions may quote external text, whose line breaks could otherwise forge output lines. Pure. */
export function printedPlan(plan: Plan): readonly string[] {
  const asText = (_key: string, value: unknown): unknown =>
    typeof value === 'string' ? terminalLine(value) : value;
  const shown = JSON.parse(JSON.stringify(plan), asText) as Plan;
  return [...printPlan(shown).split('\n'), ...callLines(shown)];
}

/** Formats a caution of a plan. */
export function cautionLine(caution: string): string {
  return `  !  ${caution}`;
}

function describeAddresses(
  { nodes, skipped, moves }: Plan,
  seen: Observation,
  { roles }: PlanNames,
): readonly string[] {
  const leads = (name: string): boolean =>
    seen.service.members.some(({ answer }) => answer.kind === 'answered' && answer.leader === name);
  const listed = nodes
    .slice(skipped.length)
    .map(
      ({ name, address }) =>
        `${address} (${name}${leads(name) ? `, now the ${roles?.leader ?? 'leader'}` : ''})`,
    );
  const when =
    moves[0]?.change === 'join'
      ? 'afterwards, clients can also use'
      : 'once their members have left, remove from clients';
  return [`${when}: ${listed.join(', ')}`];
}

/** One line per group of nodes with the same change. The current image and version come from the observation, not from records. */
function changeLines(plan: Plan, seen: Observation, names: PlanNames): readonly string[] {
  const { moves, image } = plan;
  const nodes = Map.groupBy(moves, (move) => {
    const previous = findImageBefore(move, seen) ?? 'none';
    return `image ${previous} → ${image.id} (${image.name} ${image.version}), ${describeChange(plan, move, seen, names)}`;
  });
  return [...nodes].map(([change, named]) => `${named.map(({ node }) => node).join(', ')}: ${change}`);
}

/** Joins the phrases that apply. */
function listPhrases(phrases: readonly (string | false)[]): string {
  return phrases.filter((phrase) => phrase !== false).join('; ');
}

/** The checks before a stop. Moult knows neither the replicas nor the settings of a described service. */
function describeStopGates({ service }: Plan): string {
  const isBuiltIn = !isDescribed(service);
  const replicas = isBuiltIn
    ? 'no node outside its wave is out; every replica group keeps enough members without it; all members see each other up; the cluster is settled; no setting is unsafe'
    : 'all other members are healthy and see each other up';
  const quorum = listPhrases([
    'no other node is out; the others hold the quorum without it',
    isBuiltIn && 'no setting is unsafe; automatic removal of members is off',
    service.snapshot !== 'volume' && 'the saved snapshot was verified',
    'it is not the leader, or goes last',
  ]);
  return listPhrases([
    hasLeader(service) ? quorum : replicas,
    service.checksStop === true && 'it passes the safeToStop checks',
  ]);
}

function describeReturnGates({ service, settings }: Plan): string {
  const isBuiltIn = !isDescribed(service);
  const [lag, digest, marker] = isBuiltIn
    ? ['entries', 'identical data digests', 'the sentinel key from before the upgrade']
    : ['positions', 'one cluster identity', 'the marker of this run'];
  const quorum = `every member lists all as healthy voters; it runs the planned version; at most ${String(settings.maxLag)} ${lag} behind; one leader${isUnproved(service, 'digest') ? '' : `, ${digest}`}`;
  const replicas = listPhrases([
    isUnproved(service, 'member')
      ? 'it runs the planned version'
      : 'it is the same member, on the planned version',
    'all members see it up',
    isBuiltIn ? 'no writes are pending for it' : 'it passes the checks of its description',
  ]);
  return listPhrases([
    hasLeader(service) ? quorum : replicas,
    !isUnproved(service, 'sentinel') && `${marker} is readable`,
  ]);
}

const callTimes = {
  'before-run': ['before the first node', 'after the last node, or by an abort'],
  'before-stop': ['before each stop', 'when the member is back, or by an abort'],
  'after-start': ['after each start', 'by a rollback'],
  'after-catch-up': ['after each node has caught up', 'never'],
  'after-run': ['after the last node', 'by a rollback'],
} as const;

function callLines({ service, intent }: Plan): readonly string[] {
  return (service.calls ?? []).map(({ name, point, timeoutMs, hasUndo = false }) => {
    const [sent, undone] = callTimes[point];
    const call = `the description's call "${name}" (at most ${spanText(timeoutMs)})`;
    if (hasUndo && intent === 'rollback' && point.startsWith('after')) return `${sent}: undo ${call}`;
    return `${sent}: ${call}${hasUndo ? `, undone ${undone}` : ''}`;
  });
}

/** Describes the safety checks before and after each node. Empty for a cluster's creation, to which they do not apply. */
function gateLines(plan: Plan): readonly string[] {
  if (plan.forms === 'yes' || plan.moves.length === 0) return [];
  const { passes, pollMs, bakeMs, canaryBakeMs, deadlinesMs } = plan.settings;
  const gates =
    plan.strategy === 'group'
      ? [
          'before a successor is launched: every member is a healthy voter; the group is suspended, has its planned size, and would launch the planned image',
          `before the old member is removed: its successor has applied every entry that preceded it; ${describeReturnGates(plan)}`,
        ]
      : [
          `before a node goes down: ${describeStopGates(plan)}`,
          `before it counts as back: ${describeReturnGates(plan)}`,
        ];
  return [
    ...gates,
    `bake time: ${spanText(bakeMs)} (canary: ${spanText(canaryBakeMs)}), with ${String(passes)} consecutive health checks about ${spanText(pollMs)} apart; the run halts if a node is not healthy within ${spanText(deadlinesMs.prove)}`,
  ];
}

/** Formats deadlines as `prove 30 min, launch 20 min`. */
export function describeDeadlines(deadlinesMs: Deadlines): string {
  return Object.entries(deadlinesMs)
    .map(([step, ms]) => `${step} ${spanText(ms)}`)
    .join(', ');
}
