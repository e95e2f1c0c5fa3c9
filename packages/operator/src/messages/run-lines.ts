import {
  type Fact,
  type Plan,
  type RunEvent,
  secondsText,
  type StepName,
  type Subject,
  type Wait,
  nodeOfSubject,
} from '@moult/rolling-upgrade/internal';
import { listAwaited, orderCauses } from './causes.js';
import { summariseHalt } from './describe-run-end.js';
import { type Leadership, leadershipLine, leadershipOf } from './leadership.js';
import { renameRoles, renameRolesInMessage, type RoleNames } from './role-names.js';

/** The renderer's state, used to print each line once and to time the steps. */
export interface Shown {
  /** When the first event came, milliseconds since the epoch; `null` before it. */
  readonly since: number | null;
  /**
   * The latest timestamp printed. It keeps timestamps from going backwards when an observation is older than a journal entry that was
   * already printed.
   */
  readonly latest: number;
  /** The start time of each step in progress, keyed by node and step name. */
  readonly started: Readonly<Record<string, number>>;
  /** The last message of each waiting step. */
  readonly waiting: Readonly<Record<string, string>>;
  /**
   * The steps that have performed an action, keyed by node and step name; an optional step without one is shown as skipped. Absent at the
   * start of a resumed run, whose current step may have acted earlier.
   */
  readonly acted?: readonly string[];
  /** Whether the run creates a cluster. Half of the steps then have nothing to do, and are printed only if they had to wait. */
  readonly forms: Plan['forms'];
  /** The leadership last shown; null before the first observation. */
  readonly leadership: Leadership | null;
  readonly roles?: RoleNames;
  /** The cause of this run's halt, which is not printed yet. */
  readonly haltCause?: string;
}

/** The state before the first event. */
export const nothingShown: Shown = {
  since: null,
  latest: 0,
  started: {},
  waiting: {},
  forms: 'no',
  leadership: null,
};

/** Steps that remove a node or protect the others meanwhile. They pass immediately in a new cluster. */
const idleInFormation: ReadonlySet<StepName> = new Set<StepName>([
  'set-guard',
  'save-snapshot',
  'hand-over',
  'take-down',
  'detach-volume',
  'snapshot-volume',
  'retire-old',
  'finish-restart',
  'restore-guard',
]);

/** Steps that some services or nodes do not need. One that passes without a call is shown as skipped. */
const optionalSteps: ReadonlySet<StepName> = new Set<StepName>(['set-guard', 'hand-over', 'restore-guard']);

/** Returns the lines for one event, and the new state. Pure. */
export function linesFor(
  shown: Shown,
  event: RunEvent,
): { readonly lines: readonly string[]; readonly shown: Shown } {
  const at = event.kind === 'recorded' ? event.entry.at : event.at;
  const latest = Math.max(shown.latest, at);
  const now: Shown = { ...shown, latest, since: shown.since ?? at };
  const stamp = clock(latest - (now.since ?? at));
  switch (event.kind) {
    case 'looked': {
      const leadership = leadershipOf(event.service);
      const said = leadershipLine(shown.leadership, leadership);
      return {
        lines: said === null ? [] : [`       ${renameRoles(said, shown.roles)}`],
        shown: { ...now, leadership },
      };
    }
    case 'recorded':
      return recorded(now, stamp, { at, fact: event.entry.fact });
    case 'waiting':
      return waiting(now, stamp, event.waits);
    case 'answered':
      return describeAnswer(now, stamp, event);
    case 'blind':
      return { lines: [line(stamp, '', 'unreachable', event.because)], shown: now };
  }
}

type Lines = ReturnType<typeof linesFor>;
type StepFact = Extract<Fact, { readonly step: StepName }>;

function describeAnswer(
  shown: Shown,
  stamp: string,
  { outcome, subject, effect }: Extract<RunEvent, { kind: 'answered' }>,
): Lines {
  if (outcome.kind === 'done') {
    const { says } = outcome.result;
    return { lines: typeof says === 'string' ? [line(stamp, subject, effect.kind, says.trim())] : [], shown };
  }
  // A halt or another attempt follows a refusal, and gives its reason.
  if (outcome.kind === 'refused') return { lines: [line(stamp, subject, effect.kind, 'refused')], shown };
  const said = { again: 'not yet', unknown: 'no response, retrying' }[outcome.kind];
  const text = `${said}: ${outcome.because}`;
  // A change of membership is polled for as long as the data takes to copy, and a service's call until its timeout.
  const isRepeated =
    ['change-member', 'service-call'].includes(effect.kind) && shown.waiting[subject] === text;
  return {
    lines: isRepeated ? [] : [line(stamp, subject, effect.kind, text)],
    shown: { ...shown, waiting: { ...shown.waiting, [subject]: text } },
  };
}

function recorded(shown: Shown, stamp: string, { at, fact }: { at: number; fact: Fact }): Lines {
  if ('step' in fact) return ofStep(shown, stamp, { at, fact });
  if (fact.kind === 'plan-accepted')
    return { lines: [], shown: { ...shown, acted: [], forms: fact.plan.forms } };
  if (fact.kind === 'checked') {
    const { check, result, says } = fact;
    const mark = { continue: '✓', wait: 'waits:', failed: 'failed, ignored:' }[result];
    return {
      lines: [line(stamp, check.node ?? 'cluster', check.at, `${mark} ${check.name}: ${says}`)],
      shown,
    };
  }
  if (fact.kind === 'halted') {
    // The command's outcome follows, and begins with the cause.
    const haltCause = summariseHalt(fact.halt, shown.roles);
    return {
      lines: [line(stamp, fact.halt.subject, fact.halt.step, '✗ halted')],
      shown: { ...shown, haltCause },
    };
  }
  // An abort that meets a halt ends the run there, so no outcome describes that halt.
  if (fact.kind === 'aborted' && shown.haltCause !== undefined)
    return { lines: [line(stamp, '', fact.kind, `at the halt: ${shown.haltCause}`)], shown };
  // Of the remaining journal entries, only operator requests such as a pause are printed, with their reason.
  return { lines: 'because' in fact ? [line(stamp, '', fact.kind, fact.because)] : [], shown };
}

function ofStep(shown: Shown, stamp: string, { at, fact }: { at: number; fact: StepFact }): Lines {
  switch (fact.kind) {
    case 'step-started':
      return { lines: [], shown: { ...shown, started: { ...shown.started, [key(fact)]: at } } };
    case 'step-passed':
      return { lines: passedLines(shown, stamp, { at, fact }), shown: without(shown, fact) };
    case 'step-reopened': {
      const said = `again (attempt ${String(fact.attempt)}): ${fact.because}`;
      return { lines: [line(stamp, fact.subject, fact.step, said)], shown: without(shown, fact) };
    }
    case 'effect-intended':
      return { lines: [], shown: { ...shown, acted: [...(shown.acted ?? []), key(fact)] } };
    case 'effect-done':
      return { lines: [], shown };
  }
}

function passedLines(
  shown: Shown,
  stamp: string,
  { at, fact }: { at: number; fact: Extract<Fact, { kind: 'step-passed' }> },
): readonly string[] {
  const hasWaited = shown.waiting[key(fact)] !== undefined;
  if (shown.forms === 'yes' && idleInFormation.has(fact.step) && !hasWaited) return [];
  const outcome = isSkipped(shown, fact)
    ? 'skipped'
    : `✓ ${secondsText(at - (shown.started[key(fact)] ?? at))}`;
  return [line(stamp, fact.subject, fact.step, fact.says === '' ? outcome : `${outcome}  ${fact.says}`)];
}

function isSkipped({ acted }: Shown, fact: StepFact): boolean {
  return optionalSteps.has(fact.step) && acted?.includes(key(fact)) === false;
}

/** Why a step waits, and how often its bake time has restarted. Pure. */
function listWaitReasons(wait: Wait): readonly string[] {
  const [open, { restarts }] = [listAwaited(wait), wait];
  const reasons = orderCauses(open).map(({ says }) => says);
  if (restarts === undefined) return reasons;
  const restarted = `the bake time has restarted ${restarts.count === 1 ? 'once' : `${String(restarts.count)} times`}`;
  return [...reasons, open.length === 0 ? `${restarted}, last because: ${restarts.because}` : restarted];
}

/** The reasons of a wait in one line, in the service's terms. Pure. */
export function describeWait(wait: Wait, roles: RoleNames): string {
  return listWaitReasons(wait)
    .map((reason) => renameRolesInMessage(reason, roles))
    .join('; ');
}

function waiting(shown: Shown, stamp: string, waits: readonly Wait[]): Lines {
  const said = waits
    .map((wait) => ({ wait, text: describeWait(wait, shown.roles) }))
    .filter(({ wait, text }) => text !== '' && shown.waiting[key(wait)] !== text);
  return {
    lines: said.map(({ wait, text }) => line(stamp, wait.subject, wait.step, `waits: ${text}`)),
    shown: {
      ...shown,
      waiting: { ...shown.waiting, ...Object.fromEntries(said.map(({ wait, text }) => [key(wait), text])) },
    },
  };
}

const key = (of: { readonly subject: Subject; readonly step: StepName }): string =>
  `${of.subject} ${of.step}`;

function without(shown: Shown, of: { readonly subject: Subject; readonly step: StepName }): Shown {
  const drop = <Value>(record: Readonly<Record<string, Value>>): Record<string, Value> =>
    Object.fromEntries(Object.entries(record).filter(([one]) => one !== key(of)));
  return { ...shown, acted: shown.acted ?? [], started: drop(shown.started), waiting: drop(shown.waiting) };
}

function line(stamp: string, subject: Subject, what: string, text: string): string {
  const who = nodeOfSubject(subject) ?? 'cluster';
  return `${stamp}  ${who.padEnd(10)}  ${what.padEnd(16)}  ${text}`;
}

/** Minutes and seconds since the run began. */
export function clock(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  return `${String(Math.floor(seconds / 60)).padStart(2, '0')}:${String(seconds % 60).padStart(2, '0')}`;
}
