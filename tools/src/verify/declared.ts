import { type Project, readCatalogue } from '../catalogue/catalogue.js';

const { projects } = readCatalogue();

/** The groups of test files that the manifests declare under `moult.tests`, as path prefixes by group name. */
export function declaredGroups(kind: keyof Project['tests']): Readonly<Record<string, readonly string[]>> {
  const groups: Record<string, string[]> = {};
  for (const { folder, tests } of projects) {
    for (const [name, prefixes] of Object.entries(tests[kind] ?? {}))
      (groups[name] ??= []).push(...prefixes.map((prefix) => `${folder}/${prefix}`));
  }
  return groups;
}
