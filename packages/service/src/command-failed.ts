import type { Reason } from './reason.js';

/**
 * A command's exit code: 0 success, 1 invalid input or a bug, 2 changes pending, 3 an operator must act, 4 refused, 130
 * interrupted.
 */
export type ExitCode = 0 | 1 | 2 | 3 | 4 | 130;

/** A suggested next step. */
export interface NextStep {
  /** The command to run on the same cluster, such as `replace`. Null if the step is something else. */
  readonly command: string | null;
  /** The command's operands and flags, such as `['kv-2', '--rebuild']`, without those that select the cluster. */
  readonly args: readonly string[];
  /** The step for a person: a command line, or a sentence. */
  readonly text: string;
}

/** A step that is no command on the same cluster. Pure. */
export function describeStep(text: string): NextStep {
  return { command: null, args: [], text };
}

const marker = Symbol.for('moult.CommandFailed');

/** The error of a command that cannot continue. It has one sentence per problem, and the command to run next. */
export class CommandFailed extends Error {
  override readonly name = 'CommandFailed';
  readonly exitCode: ExitCode;
  /** The text of `step`. */
  readonly next: string | undefined;
  readonly step: NextStep | undefined;
  /** The messages, each printed on its own line. Quoted text may contain line breaks. */
  readonly sentences: readonly string[];
  /** Stable codes for scripts and tests. Empty only if another program constructed the error without them. */
  readonly reasons: readonly Reason[];

  /**
   * Makes `instanceof` work across copies of this class, because the bundled `moult` and a service from another package each load their
   * own.
   */
  static override [Symbol.hasInstance](value: unknown): boolean {
    if (this !== CommandFailed) return Function.prototype[Symbol.hasInstance].call(this, value);
    return value instanceof Error && marker in value;
  }

  /** A failure with its reason codes. Moult's own code uses this instead of the constructor, so that no code is omitted. */
  static of(
    reason: Reason | readonly Reason[],
    exitCode: ExitCode,
    sentence: string | readonly string[],
    next?: NextStep | string,
  ): CommandFailed {
    return new CommandFailed(exitCode, sentence, next, typeof reason === 'string' ? [reason] : reason);
  }

  /** A failure that the command's input has caused. */
  static ofInput(sentence: string | readonly string[], next?: NextStep | string): CommandFailed {
    return CommandFailed.of('invalid-input', 1, sentence, next);
  }

  constructor(
    exitCode: ExitCode,
    sentence: string | readonly string[],
    next?: NextStep | string,
    reasons: readonly Reason[] = [],
  ) {
    const sentences = typeof sentence === 'string' ? [sentence] : sentence;
    super(sentences.join('\n'));
    Object.defineProperty(this, marker, { value: true });
    this.sentences = sentences;
    this.exitCode = exitCode;
    this.step = typeof next === 'string' ? describeStep(next) : next;
    this.next = this.step?.text;
    this.reasons = reasons;
  }
}
