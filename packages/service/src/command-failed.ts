import type { Reason } from './reason.js';

/**
 * A command's exit code: 0 success, 1 invalid input or a bug, 2 changes pending, 3 an operator must act, 4 refused, 130
 * interrupted.
 */
export type ExitCode = 0 | 1 | 2 | 3 | 4 | 130;

const marker = Symbol.for('moult.CommandFailed');

/** The error of a command that cannot continue. It has one sentence per problem, and the command to run next. */
export class CommandFailed extends Error {
  override readonly name = 'CommandFailed';
  readonly exitCode: ExitCode;
  readonly next: string | undefined;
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
    next?: string,
  ): CommandFailed {
    return new CommandFailed(exitCode, sentence, next, typeof reason === 'string' ? [reason] : reason);
  }

  constructor(
    exitCode: ExitCode,
    sentence: string | readonly string[],
    next?: string,
    reasons: readonly Reason[] = [],
  ) {
    const sentences = typeof sentence === 'string' ? [sentence] : sentence;
    super(sentences.join('\n'));
    Object.defineProperty(this, marker, { value: true });
    this.sentences = sentences;
    this.exitCode = exitCode;
    this.next = next;
    this.reasons = reasons;
  }
}
