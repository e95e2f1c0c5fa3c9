/** An edit that removes a safety rule from the source, and the unit test that must fail as a result. */
export interface Mutation {
  /** The rule that the edit removes. Unique within its group. */
  readonly rule: string;
  /** The source file, relative to the repository root. */
  readonly file: string;
  /**
   * Code that occurs exactly once in the file. A space matches any whitespace or none, and a leading space anchors the
   * match at the start of a line. Do not include message text, so that rewording a message breaks no mutation.
   */
  readonly find: string;
  /** The replacement for `find`. */
  readonly put: string;
  /** The test file, relative to the repository root, and a part of the test's name that occurs exactly once in it. */
  readonly test: readonly [file: string, name: string];
}

/** The mutations for one row of the table of data invariants in docs/design/invariants.md. */
export interface DataInvariant {
  /** The row's first column. */
  readonly id: string;
  /** Mutations inside the functions that implement this invariant. */
  readonly rules: readonly Mutation[];
  /** Mutations in the callers of the functions that implement this invariant: they skip a call or ignore its result. */
  readonly callSites: readonly Mutation[];
}

/** Returns the mutated source, or null unless `find` occurs exactly once. */
export function applyMutation(source: string, { find, put }: Pick<Mutation, 'find' | 'put'>): string | null {
  const code = find.trim().split(/\s+/).map(escapeRegExp).join('\\s*');
  const lineStart = find.startsWith(' ') ? '(?<=\\n)\\s*' : '';
  const pattern = new RegExp(lineStart + code, 'g');
  return source.match(pattern)?.length === 1 ? source.replace(pattern, () => put) : null;
}

/** Escapes text for use as a literal in a regular expression. */
export function escapeRegExp(text: string): string {
  return text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
}
