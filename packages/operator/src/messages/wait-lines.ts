import {
  type ProblemKind,
  type RunEvent,
  spanText,
  type Verdict,
  type Wait,
} from '@moult/rolling-upgrade/internal';
import { isMemberCause, listAwaited, orderCauses } from './causes.js';
import { renameRolesInMessage, type RoleNames } from './role-names.js';
import { describeWait } from './run-lines.js';

/** A wait is shown after this time (ms), which is longer than a boot usually takes, and then at twice this interval. */
const longWaitMs = 30_000;

/** The problems that a member may have during any start. */
const passingProblems: readonly ProblemKind[] = [
  'catching-up',
  'no-quorum',
  'stopped',
  'unknown',
  'unreachable',
];

/** A line about a wait, and the node or phase that waits. */
export interface WaitLine {
  readonly subject: string;
  readonly text: string;
}

/** Decides when a condition that lasts is shown: once after a first delay, and then at a fixed interval. */
export class Reminders {
  readonly #waits = new Map<string, { readonly since: number; readonly due: number }>();

  /** Returns the length of a wait if it is due to be shown. */
  measure(key: string, now: number, firstMs: number): string | null {
    const { since, due } = this.#waits.get(key) ?? { since: now, due: now + firstMs };
    const isDue = now >= due;
    this.#waits.set(key, { since, due: isDue ? now + 2 * longWaitMs : due });
    return isDue ? spanText(Math.round((now - since) / 1_000) * 1_000) : null;
  }

  /** Ends the waits whose keys match. */
  forget(matches: (key: string) => boolean): void {
    for (const key of this.#waits.keys()) if (matches(key)) this.#waits.delete(key);
  }
}

/** Renders the waits of a run for a short output: a member's fault at once, and any other reason once the wait is long. */
export class WaitLines {
  readonly #roles: RoleNames;
  readonly #reminders = new Reminders();
  /** The kind of each fault that was shown, with its node. A fault's text may change with every line of a log. */
  readonly #shown = new Set<string>();

  constructor(roles: RoleNames) {
    this.#roles = roles;
  }

  /** Returns the lines for an event. */
  render(event: RunEvent): readonly WaitLine[] {
    if (event.kind === 'waiting') return event.waits.flatMap((wait) => this.#describeStep(wait, event.at));
    if (event.kind === 'answered' && event.outcome.kind === 'again')
      return this.#describeIfDue(
        { subject: event.subject, what: event.effect.kind },
        renameRolesInMessage(event.outcome.because, this.#roles),
        event.at,
      );
    if (event.kind === 'recorded' && event.entry.fact.kind === 'step-passed') {
      const { subject } = event.entry.fact;
      this.#reminders.forget((key) => key.startsWith(`${subject} `));
    }
    return [];
  }

  #describeStep(wait: Wait, now: number): readonly WaitLine[] {
    const { subject, step } = wait;
    const faults = this.#takeNewFaults(wait);
    const due = this.#describeIfDue({ subject, what: step }, describeWait(wait, this.#roles), now);
    return due.length > 0 ? due : faults.map((fault) => ({ subject, text: `waiting: ${fault}` }));
  }

  #takeNewFaults(wait: Wait): readonly string[] {
    const faults = listAwaited(wait).filter(
      (one) => isMemberCause(one) && !passingProblems.some((kind) => kind === one.evidence['problem']),
    );
    const keyOf = ({ says, evidence }: Verdict): string =>
      `${says.slice(0, says.indexOf(':'))} ${String(evidence['problem'])}`;
    const fresh = faults.filter((one) => !this.#shown.has(keyOf(one)));
    for (const one of fresh) this.#shown.add(keyOf(one));
    return orderCauses(fresh).map(({ says }) => says);
  }

  #describeIfDue(
    { subject, what }: { readonly subject: string; readonly what: string },
    reason: string,
    now: number,
  ): readonly WaitLine[] {
    const span = this.#reminders.measure(`${subject} ${what}`, now, longWaitMs);
    if (span === null) return [];
    const fallback = what === 'prove' ? 'bake time' : what;
    return [{ subject, text: `waiting for ${span}: ${reason === '' ? fallback : reason}` }];
  }
}
