import type { Rule, SourceFile, Violation } from './rule.js';

/** Groups of files whose first function is duplicated, because their packages may not import each other (`layers.json`). */
const copies: readonly (readonly string[])[] = [
  [
    'packages/rolling-upgrade/src/simulator/prng.ts',
    'packages/history-checker/src/simulator/random.ts',
    'packages/local-cloud/src/model/random.ts',
  ],
  ['packages/rolling-upgrade/src/model/error-message.ts', 'packages/local-cloud/src/error-message.ts'],
  [
    'packages/image-builder/src/machine/terminal-line.ts',
    'packages/member-probe/src/cli/terminal-line.ts',
    'packages/local-cloud/src/cli/terminal-line.ts',
  ],
];

/** Finds duplicated functions that have diverged or moved. */
export const equalCopies: Rule = (files) =>
  copies.flatMap((paths) => {
    const found = paths.map((path) => files.find((file) => file.path === path));
    const [first] = found.filter((file) => file !== undefined);
    if (first === undefined) return [];
    return paths.flatMap((path, at) => differing(path, found[at], first));
  });

function differing(path: string, file: SourceFile | undefined, first: SourceFile): Violation[] {
  const body = bodyOf(file?.text ?? '');
  if (body !== undefined && body === bodyOf(first.text)) return [];
  return [{ path, line: 1, message: `its first function no longer matches that in ${first.path}` }];
}

/** The body of a file's first exported function. */
function bodyOf(text: string): string | undefined {
  return /^export function [^{]*\{\n(.*?)^\}$/ms.exec(text)?.[1];
}
