import {
  type AbortWait,
  findAbortWait,
  findMemberMs,
  isQueryTimeout,
  maxRaisedMemberMs,
  nothingYet,
  type Plan,
  type Progress,
  type RunEvent,
  spanText,
} from '@moult/rolling-upgrade/internal';
import { type CommandHints, reasonPlaceholder } from './command-hints.js';

type ObservationEvent = Extract<RunEvent, { readonly kind: 'looked' }>;

/** Timeouts are reported once they have kept a run waiting for this long (ms). A member that has just started may miss a few queries. */
const timeoutsMs = 30_000;

/** The suggested `memberMs` is this multiple of the current one, so that one attempt is usually enough. */
const suggestedFactor = 4;

/** How to free a cluster from a command that executes no run, which no other command can stop. */
export const adviceOnHolder =
  'To free the cluster, wait for that process, or stop it with Ctrl-C. The lease of a killed one expires within a minute.';

/** Renders the lines that both the short and the full output have: an abort, a raised `memberMs`, and queries that time out. */
export class RunNotices {
  readonly #hints: CommandHints;
  #memberMs: number;
  /** The notices that were printed, each of which is printed once. */
  readonly #said = new Set<string>();
  /** Since when every query to each member has timed out. */
  #timingOut = new Map<string, number>();

  constructor(plan: Plan, hints: CommandHints) {
    this.#hints = hints;
    this.#memberMs = findMemberMs({ plan, progress: nothingYet });
  }

  /** Returns the lines for an event. */
  render(event: RunEvent): readonly string[] {
    if (event.kind === 'waiting') return this.#describeTimeouts(event.at);
    if (event.kind !== 'looked') return [];
    const raised = this.#describeRaise(event);
    this.#timingOut = new Map(
      event.service.members
        // A longer deadline does not help a member whose problem is known, such as a lost quorum.
        .filter(
          ({ answer }) => answer.kind === 'silent' && answer.problems === undefined && isQueryTimeout(answer),
        )
        .map(({ node }) => [node, this.#timingOut.get(node) ?? event.at]),
    );
    const { abort } = event;
    if (abort === undefined || !this.#isNew('abort')) return raised;
    return [...raised, `aborting the run: ${abort.because}`, describeAbortWait(abort)];
  }

  #describeRaise({ raised }: ObservationEvent): readonly string[] {
    if (raised === undefined || !this.#isNew(`raised ${String(raised.memberMs)}`)) return [];
    this.#memberMs = raised.memberMs;
    this.#timingOut.clear();
    return [
      `memberMs is ${spanText(raised.memberMs)} for the rest of the run, and freshMs ${spanText(raised.freshMs)}`,
    ];
  }

  #describeTimeouts(now: number): readonly string[] {
    const nodes = [...this.#timingOut].flatMap(([node, since]) => (now - since >= timeoutsMs ? node : []));
    const suggestedMs = Math.min(suggestedFactor * this.#memberMs, maxRaisedMemberMs);
    if (nodes.length === 0 || suggestedMs <= this.#memberMs) return [];
    if (!this.#isNew(`timeouts ${String(this.#memberMs)}`)) return [];
    const flag = `--deadline member=${String(Math.ceil(suggestedMs / 1_000))}s`;
    const command = this.#hints.other('resume', `${reasonPlaceholder} ${flag}`);
    return [
      `queries to ${nodes.join(', ')} time out. If the members are slow but healthy, raise memberMs, also while this command runs: ${command.text}`,
    ];
  }

  #isNew(notice: string): boolean {
    const isNew = !this.#said.has(notice);
    this.#said.add(notice);
    return isNew;
  }
}

/** Names the commands that free a cluster from a run that another process is executing. Pure. */
export function adviseOnRunner(hints: CommandHints): string {
  return `To free the cluster, wait for that process, or end its run: ${hints.other('abort', reasonPlaceholder).text}`;
}

/** Describes what the holder of the lease does with the requests in a run's journal, or how to free the cluster. Pure. */
export function describeOtherRunner(
  holder: string,
  progress: Progress,
  hints: CommandHints,
): readonly string[] {
  const { plan, memberMs, phase } = progress;
  // The lease may belong to another kind of command, such as a backup.
  if (plan === null || progress.runner?.by !== holder) return [adviceOnHolder];
  const abort = findAbortWait({ plan, progress });
  if (abort !== null)
    return [
      `${holder} carries out the abort, and this command does not wait for it. If that process has died, abort again after its lease has expired.`,
      describeAbortWait(abort),
    ];
  if (phase.kind !== 'running') return [];
  if (memberMs === undefined) return [adviseOnRunner(hints)];
  return [`${holder} continues the run, with memberMs at ${spanText(memberMs)}.`];
}

function describeAbortWait(wait: AbortWait): string {
  const ifHalted = 'If the run halts instead, abort again to end it there.';
  switch (wait.kind) {
    case 'cleanup':
      return "the abort begins no further node; it cleans up, and restores the service's settings where that is safe.";
    case 'conversion':
      return 'the abort waits until the data conversion is complete or reverted, because the members cannot form a cluster before that.';
    case 'creation':
      return `the abort waits until every member has started, because they become healthy only together, and then at most ${spanText(wait.healthyMs)} longer. ${ifHalted}`;
    case 'successor':
      return `the abort keeps ${wait.node}, and removes its successor. If ${wait.node} has failed or is being removed, it finishes the replacement instead.`;
    case 'nodes': {
      const nodes = wait.nodes.map(({ node, steps }) =>
        steps.length === 0 ? node : `${node} (now at ${steps.join(' and ')})`,
      );
      return `the abort waits until the run has finished ${nodes.join(', ')}, so that no node is left out of service. ${ifHalted}`;
    }
  }
}
