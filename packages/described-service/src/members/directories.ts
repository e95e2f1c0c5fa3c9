import type { Description } from '../format/description.js';
import { type Answers, valueAt } from '../format/expression.js';
import type { Unmet } from './conclude.js';
import type { CallInput, DescribedMember } from './member.js';

/**
 * Safety rule: a member's data directories must be equal or share a data volume, because a node keeps only one volume, and only one directory
 * is moved off a root volume. Rejects if the machine cannot tell.
 */
export async function checkDirectories(
  { directories = [] }: Description,
  member: DescribedMember,
  answers: Answers,
  input: CallInput,
): Promise<readonly Unmet[]> {
  const paths = [...new Set(directories.map((source) => valueAt(answers, source) ?? 'missing'))];
  const unmet = (because: string): readonly Unmet[] => [
    { setting: 'directories', value: member.redact(paths.join(', ')), because, endangers: 'replacement' },
  ];
  if (paths.length < 2 && !paths.includes('missing')) return [];
  if (!paths.every((path) => path.startsWith('/'))) return unmet('each must be an absolute path');
  // The paths are values of placeholders, so that braces in them stay as they are.
  const values = Object.fromEntries(paths.map((path, at) => [`path${String(at)}`, path]));
  const run = ['stat', '-L', '-c', '%d', '--', '/', ...Object.keys(values).map((name) => `{${name}}`)];
  const [root, ...devices] = (await member.send({ run }, { ...input, values })).trim().split('\n');
  return new Set(devices).size === 1 && devices[0] !== root
    ? []
    : unmet('Moult keeps one data volume per node; put these directories on the same one');
}
