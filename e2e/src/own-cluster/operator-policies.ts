import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { PolicyDocument } from '@moult/aws/internal';

/** The commands that the manual leaves to an administrator, or that call no AWS API. */
const unrestricted = new Set([
  'bootstrap',
  'build',
  'image',
  'infra-setup',
  'init',
  'list',
  'rehearse',
  'sweep',
]);

/** Runs `moult` with these arguments. */
type RunMoult = (args: readonly string[]) => Promise<{ readonly stdout: string; readonly stderr: string }>;

/** The printed policies by definition and arguments, because printing one takes a second. */
const printed = new Map<string, Promise<readonly PolicyDocument[]>>();

/** The policies that the manual prescribes for a command line, as `moult policy` prints them. Null if it needs an administrator. */
export async function readPolicies(
  folder: string,
  words: readonly string[],
  run: RunMoult,
): Promise<readonly PolicyDocument[] | null> {
  const [command = '', second] = words;
  const environment = command === 'service' ? words.at(-1) : second;
  if (environment === undefined || unrestricted.has(command)) return null;
  const findFlag = (flag: string): readonly string[] =>
    words.includes(flag) ? words.slice(words.indexOf(flag)).slice(0, 2) : [];
  const definition = await readFile(join(folder, 'moult.config.ts'), 'utf8');
  const policies: PolicyDocument[] = [];
  for (const name of [environment, ...findFlag('--from').slice(1)]) {
    const args = ['policy', name, ...findFlag('--cluster'), ...findFlag('--via')];
    const key = JSON.stringify([folder, definition, args]);
    const parts = printed.get(key) ?? printParts(args, run);
    printed.set(key, parts);
    policies.push(...(await parts));
  }
  return policies;
}

/** Prints a policy, or each part that its refusal names. An invalid definition has no policy, so it allows no call. */
async function printParts(args: readonly string[], run: RunMoult): Promise<readonly PolicyDocument[]> {
  const whole = await run(args);
  const flags = new Set(whole.stderr.match(/--part \d+/g));
  const parts = await Promise.all([...flags].map((flag) => run([...args, ...flag.split(' ')])));
  return [whole, ...parts]
    .filter(({ stdout }) => stdout !== '')
    .map(({ stdout }) => JSON.parse(stdout) as PolicyDocument);
}
