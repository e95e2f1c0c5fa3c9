import type { GateName } from './gate-name.js';
import { byInstance, byNode, groupByNode } from './index-of.js';
import { describeProblems } from './list-problems.js';
import type { Observation } from './observation.js';
import type { MemberProblem, ProblemKind } from './problem.js';

/** Positive evidence that a member does not recover by itself. A timeout or a missing listing is never such evidence. */
export interface MemberFailure {
  readonly node: string;
  readonly kind: ProblemKind | 'instance-stopped' | 'instance-terminated' | 'silenced';
  /** A clause that names the node. */
  readonly because: string;
  /** How long (ms) it must be observed. Default: {@link confirmFailureMs}. */
  readonly confirmMs?: number;
  /** How often the service has exited so far. Three more exits confirm the failure: either before its time is over, or only with that time. */
  readonly exits?: { readonly count: number; readonly confirm: 'early' | 'with-time' };
  /** Present if the only wait that it ends is that of its own node for this gate. */
  readonly blocksOnly?: GateName;
}

/** The problems that waiting does not cure. A full volume is not among them, because it can be enlarged during a run. */
const lastingKinds: ReadonlySet<ProblemKind> = new Set<ProblemKind>([
  'bad-setting',
  'crashing',
  'damaged-data',
  'machine-fault',
  'stale-data',
  'stopped',
  'wrong-version',
]);

/** Returns the failure of a node's member, or null. `instance` is the one that should run the member, if that is known. Pure. */
export function findFailure(
  { cloud, service }: Pick<Observation, 'cloud' | 'service'>,
  node: string,
  instance: string | null = null,
): MemberFailure | null {
  const answer = byNode(service.members).get(node)?.answer;
  if (answer === undefined || (answer.kind === 'answered' && answer.healthy)) return null;
  const states = (groupByNode(cloud.instances).get(node) ?? [])
    .filter(({ id }) => instance === null || id === instance)
    .map(({ state }) => state);
  // Safety rule: only a listed instance counts, because a stale listing may lack a running one.
  const isOff = states.length > 0 && states.every((state) => state === 'stopped' || state === 'terminated');
  if (!isOff || answer.kind === 'answered') return findLastingProblem(node, answer.problems ?? []);
  return states.includes('stopped')
    ? { node, kind: 'instance-stopped', because: `the instance of ${node} is stopped` }
    : { node, kind: 'instance-terminated', because: `the instance of ${node} was terminated` };
}

function findLastingProblem(node: string, problems: readonly MemberProblem[]): MemberFailure | null {
  // A member returns by itself once its volume works or has room, whatever else it reports meanwhile.
  if (problems.some(({ kind }) => kind === 'volume-stalled' || kind === 'disk-full')) return null;
  const lasting = problems.filter(({ kind }) => lastingKinds.has(kind));
  const [first] = lasting;
  return first === undefined
    ? null
    : { node, kind: first.kind, because: `${node}: ${describeProblems(lasting)}` };
}

/** The failure that a node's instance reports of its service, for clusters whose units are not inspected. Pure. */
export function findServiceFailure({ cloud, guests }: Observation, node: string): MemberFailure | null {
  const [instance] = groupByNode(cloud.instances).get(node) ?? [];
  const guest = byInstance(guests).get(instance?.id ?? '')?.answer;
  if (guest?.kind !== 'answered') return null;
  if (guest.crash?.kind === 'failed')
    return { node, kind: 'crashing', because: `${node}: the service keeps failing: ${guest.crash.log}` };
  return guest.service === 'stopped'
    ? { node, kind: 'stopped', because: `${node}: the service is not running` }
    : null;
}

/** The failures of all observed members. Pure. */
export function listFailures(seen: Pick<Observation, 'cloud' | 'service'>): readonly MemberFailure[] {
  return seen.service.members.flatMap(({ node }) => findFailure(seen, node) ?? []);
}

/** How long (ms) a failure must be observed before it ends a wait. That outlasts a restart by hand, and no inspection is reused for longer. */
export const confirmFailureMs = 20_000;

/** How many exits show that a member is not merely waiting for peers that have just been started. */
const confirmingExits = 3;

/** The first observation of a failure. */
interface Onset {
  readonly at: number;
  readonly confirmMs: number;
  readonly exits: number | undefined;
}

/** Confirms failures over consecutive observations. A terminated instance needs no confirmation, because it cannot return. */
export class FailureWatch {
  #onsets: ReadonlyMap<string, Onset> = new Map<string, Onset>();

  /** Takes the failures of the observation at `at`, and returns those that are confirmed. */
  confirm(at: number, failures: readonly MemberFailure[]): readonly MemberFailure[] {
    const seen = failures.map((failure) => ({ failure, onset: this.#findOnset(at, failure) }));
    this.#onsets = new Map(seen.map(({ failure, onset }) => [failure.node, onset]));
    return seen.flatMap(({ failure, onset }) => (isConfirmed(at, failure, onset) ? failure : []));
  }

  /** A failure that needs another time to be confirmed starts over. */
  #findOnset(at: number, { node, confirmMs = confirmFailureMs, exits }: MemberFailure): Onset {
    const known = this.#onsets.get(node);
    return known?.confirmMs === confirmMs
      ? { ...known, exits: known.exits ?? exits?.count }
      : { at, confirmMs, exits: exits?.count };
  }
}

function isConfirmed(at: number, { kind, exits }: MemberFailure, onset: Onset): boolean {
  if (kind === 'instance-terminated') return true;
  const hasLasted = at - onset.at >= onset.confirmMs;
  if (exits === undefined) return hasLasted;
  const hasExitedEnough = exits.count - (onset.exits ?? exits.count) >= confirmingExits;
  return exits.confirm === 'early' ? hasExitedEnough || hasLasted : hasExitedEnough && hasLasted;
}

/** Joins the causes of some failures. Pure. */
export function describeFailures(failures: readonly MemberFailure[]): string {
  return failures.map(({ because }) => because).join('; ');
}
