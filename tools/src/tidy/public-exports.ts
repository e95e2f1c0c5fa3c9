import { type EntryPoint, listEntryPoints } from './entry-points.js';
import type { Rule } from './rule.js';

/** A published package exports exactly what its README lists under "Public API". Everything else is below its subpath `internal`. */
export const publicExports: Rule = (files) =>
  listEntryPoints(files)
    .filter(({ specifier }) => specifier.split('/')[2] !== 'internal')
    .flatMap((entry) =>
      compareWithReadme(entry).map((message) => ({ path: entry.readme, line: 1, message })),
    );

function compareWithReadme({ specifier, exports, documented }: EntryPoint): readonly string[] {
  if (documented === undefined) return [`${specifier} is neither under "Public API" nor below "internal"`];
  const exported = exports.map(({ name }) => name);
  return [
    ...exported
      .filter((name) => !documented.includes(name))
      .map((name) => `${specifier} exports ${name}, which is not under "Public API"`),
    ...documented
      .filter((name) => !exported.includes(name))
      .map((name) => `${specifier} does not export ${name}, which is under "Public API"`),
  ];
}
