import { readFile } from 'node:fs/promises';

const guide = new URL('../../../../docs/guides/run-a-release-anywhere.md', import.meta.url);

/** Returns the documentation's `docker run … infra:v1 create` line, with `command` in place of `create`. */
export async function documentedLine(command: string): Promise<string> {
  const [line, another] = (await readFile(guide, 'utf8')).match(/^docker run [^`]*infra:v1 create$/gm) ?? [];
  if (line === undefined || another !== undefined) throw new Error('The guide must have one such line.');
  return line.replace(/create$/, command);
}
