import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

/** Root folder of the repository. */
export const root = resolve(import.meta.dirname, '../../..');

/** The folder with one subfolder of fixtures for each released commit, named by its abbreviated hash. */
const fixturesFolder = join(root, 'tools/testdata/released');

/** Abbreviated hashes of the commits that count as released. */
export const releasedCommits: readonly string[] = readdirSync(fixturesFolder);

/** The released commits that have the `adopt` command. */
export const adoptingCommits: readonly string[] = releasedCommits.filter((commit) => commit !== 'b7c8857');

/** The released commits that can define clusters in `moult.config.ts`. */
export const definingCommits: readonly string[] = releasedCommits.filter(
  (commit) => commit !== 'b7c8857' && commit !== '8a8bce09',
);

/** Text of a fixture of a released commit. Throws if it was not recorded. */
export function fixture(commit: string, name: string): string {
  return readFileSync(join(fixturesFolder, commit, name), 'utf8');
}

/** Writes a fixture unless it exists: recorded files never change. An object is written as JSON with one line for each key. */
export function recordFixture(commit: string, name: string, content: string | object): void {
  const file = join(fixturesFolder, commit, name);
  if (existsSync(file)) return;
  mkdirSync(join(fixturesFolder, commit), { recursive: true });
  writeFileSync(file, typeof content === 'string' ? content : linePerKey(content));
  process.stderr.write(`Recorded ${file}\n`);
}

function linePerKey(content: object): string {
  const lines = Object.entries(content).map(
    ([key, value]) => ` ${JSON.stringify(key)}: ${JSON.stringify(value)}`,
  );
  return `{\n${lines.join(',\n')}\n}\n`;
}
