/** The process resources that the commands use. Tests substitute their own. */
export interface ProgramContext {
  /** Standard output, for results. */
  readonly out: TextOut;
  /** Standard error, for problems. */
  readonly err: TextOut;
  /** Ends the command at the next safe point. */
  readonly stop: AbortSignal;
  /** Milliseconds since the epoch. */
  readonly now: () => number;
}

/** An output stream. `live` is true for a terminal that can be redrawn. */
export interface TextOut {
  write(text: string): void;
  readonly live: boolean;
}

/** The exit codes. `unhealthy` differs from `usage`, so that a script can tell a sick cluster from a failed check. */
export const exits = { healthy: 0, usage: 1, unhealthy: 2, interrupted: 130 } as const;
