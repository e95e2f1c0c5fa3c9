import { CommandFailed, type Reason, reasonLines } from '@moult/cli';
import { errorMessage } from '@moult/rolling-upgrade';
import { type Leftovers, describeLeftovers } from '../leftovers/leftovers.js';
import type { RehearsalOutcome } from '../report/outcome-schema.js';
import { rehearseAs } from '../request/request.js';
import type { RehearsalResult } from '../report/result.js';
import { verdictLines } from './verdict-lines.js';

/** What a command leaves to whoever typed it. */
export interface Output {
  readonly code: number;
  /** Data, for standard output; empty where nobody asked for any. */
  readonly out: string;
  /** Lines for a person, on standard error. */
  readonly err: readonly string[];
}

/** How a result is to be printed. */
export interface Wanted {
  readonly json: boolean;
  readonly verbose?: boolean;
  /** What to type to have the same again. */
  readonly again: string;
}

/** The exit code and every word, by how the rehearsal ended: 0 for a green verdict, 130 where a person stopped it before there was one, else 1. Pure. */
export function outputOf(result: RehearsalResult, { json, again, verbose = false }: Wanted): Output {
  const { log } = result;
  const logLines = log === undefined ? [] : [`log: ${log}`];
  const out = (outcome: RehearsalOutcome): string => (json ? printed(outcome) : '');
  switch (result.kind) {
    case 'judged': {
      const { outcome } = result;
      const code = outcome.verdict.kind === 'passed' ? 0 : 1;
      return {
        code,
        out: out(outcome),
        err: verdictLines(result, { verbose, ...(log === undefined ? {} : { log }) }),
      };
    }
    case 'stopped': {
      const error = 'it was interrupted before there was a verdict';
      return {
        code: 130,
        out: out({ outcome: 'stopped', error, next: again, left: result.left }),
        err: [`rehearsal: interrupted; ${describeLeftovers(result.left)}`, ...reasonLines('interrupted')],
      };
    }
    case 'failed': {
      const [sentence, ...rest] = failureLines(result.error);
      return {
        code: 1,
        out: out({ outcome: 'failed', ...failure(result.error), left: result.left }),
        err: [`rehearsal: ${sentence}`, ...rest, describeLeftovers(result.left), ...logLines],
      };
    }
  }
}

/** What was typed is no rehearsal, and none was begun. Pure. */
export function refusal(because: readonly string[], json: boolean): Output {
  const left: Leftovers = { kind: 'nothing' };
  const error = because.join('; ');
  const next = `${rehearseAs(process.env)} --help`;
  return {
    code: 1,
    out: json ? printed({ outcome: 'failed', error, next, left }) : '',
    err: [...because, ...reasonLines('invalid-input')],
  };
}

/** An error ended the command before a rehearsal began. Pure. */
export function notStarted(thrown: unknown, json: boolean): Output {
  const { error, next } = failure(thrown);
  return { ...refusal(next === null ? [error] : [error, `next: ${next}`], json), err: failureLines(thrown) };
}

/** What went wrong, and what to do next. Pure. */
export function failureLines(thrown: unknown): readonly [string, ...string[]] {
  const { error, next } = failure(thrown);
  return [error, ...reasonLines(...reasonsOf(thrown)), ...(next === null ? [] : [`next: ${next}`])];
}

function reasonsOf(thrown: unknown): readonly Reason[] {
  if (thrown instanceof CommandFailed) return thrown.reasons;
  return [thrown instanceof Error && thrown.name === 'AbortError' ? 'interrupted' : 'unexpected-error'];
}

function failure(thrown: unknown): { readonly error: string; readonly next: string | null } {
  const error = errorMessage(thrown);
  return { error, next: thrown instanceof CommandFailed ? (thrown.next ?? null) : null };
}

function printed(outcome: RehearsalOutcome): string {
  return `${JSON.stringify(outcome, undefined, 2)}\n`;
}
