import type { z } from 'zod';

/** One validation problem in an input file. */
export interface Problem {
  /** The line number, starting at 1. */
  readonly line: number;
  /** The invalid field and its expected format. */
  readonly message: string;
}

/** Converts a zod error into problems for the given line. */
export function problemsOf(line: number, error: z.ZodError): Problem[] {
  return error.issues.map(({ path, message }) => ({
    line,
    message: path.length === 0 ? message : `"${path.map(String).join('.')}": ${message}`,
  }));
}

/** Formats a problem, for example `line 3: "end": must not be before "start"`. */
export function describeProblem({ line, message }: Problem): string {
  return `line ${String(line)}: ${message}`;
}
