/** A file of the repository as a rule sees it. */
export interface SourceFile {
  /** The path relative to the repository root, with forward slashes. */
  readonly path: string;
  readonly text: string;
}

/** A rule violation and its location. */
export interface Violation {
  readonly path: string;
  /** The line number, starting at 1. */
  readonly line: number;
  readonly message: string;
}

/** A rule receives all files at once, because some checks, such as links, span files. Pure. */
export type Rule = (files: readonly SourceFile[]) => Violation[];

/** Every match of a pattern as a violation of its line; the pattern must be global. */
export function matches(file: SourceFile, pattern: RegExp, message: (found: string) => string): Violation[] {
  return file.text.split('\n').flatMap((text, index) =>
    [...text.matchAll(pattern)].map(([found]) => ({
      path: file.path,
      line: index + 1,
      message: message(found),
    })),
  );
}
