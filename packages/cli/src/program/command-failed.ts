import type { Reason } from './reason.js';

/** 0 done, 1 usage or bug, 2 changes pending, 3 operator needed, 4 refused as unsafe, 130 interrupted. */
export type ExitCode = 0 | 1 | 2 | 3 | 4 | 130;

/** A command cannot go on: a sentence, or one for each thing that is wrong, and the one thing to do next. */
export class CommandFailed extends Error {
  override readonly name = 'CommandFailed';
  readonly exitCode: ExitCode;
  readonly next: string | undefined;
  /** The sentences, each for a line of its own. What is quoted in them may have line breaks. */
  readonly sentences: readonly string[];
  /** Stable codes for scripts and tests. Empty only if another program constructed the error without them. */
  readonly reasons: readonly Reason[];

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
    this.sentences = sentences;
    this.exitCode = exitCode;
    this.next = next;
    this.reasons = reasons;
  }
}
