import { readFileSync } from 'node:fs';

/** The first line of unit test files that start a process. Their results depend on the host's programs, so they are never cached. */
export const programsComment = '// @module-tag programs';

/** Whether a test file has the tag. Vitest's own filter would load the file and report its tests as skipped. */
export function hasProgramsTag(path: string): boolean {
  return readFileSync(path, 'utf8').startsWith(`${programsComment}\n`);
}
