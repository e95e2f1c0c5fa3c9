import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  catalogue,
  type ClusterCommand,
  hasCommand,
  type Spelling,
} from '@moult/operator/internal/catalogue';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { captureOutput } from '../testing/capture-output.js';
import { moultProgram } from './moult-program.js';
import { releaseProgram, type ReleaseToLoad } from './release-program.js';
// The commands load this on demand, which would count towards the time limit of the first test.
import './run-command.js';

const release = {
  name: 'infra-v1',
  image: { name: 'kv', version: 'v1' },
  package: { name: 'infra-v1', version: '1.0.0' },
  load: () => Promise.resolve({}),
} as ReleaseToLoad;

const programs: Record<Spelling, (name: string, args: readonly string[]) => Promise<number>> = {
  defined: (name, args) => moultProgram([name, 'prod', ...args], {}),
  adopted: (name, args) => moultProgram(['cluster', name, 'orders', ...args], {}),
  release: (name, args) => releaseProgram(release, [name, ...args], {}),
};

const folder = await mkdtemp(join(tmpdir(), 'moult-commands-'));

beforeAll(async () => {
  const cluster =
    "{ name: 'orders', service: { name: 'etcd', version: '3.5.30' }, environments: { prod: {} } }";
  await writeFile(
    join(folder, 'moult.config.ts'),
    `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${cluster});\n`,
  );
  vi.spyOn(process, 'cwd').mockReturnValue(folder);
  vi.spyOn(process.stdin, 'destroy').mockReturnThis();
});
afterAll(async () => {
  vi.restoreAllMocks();
  await rm(folder, { recursive: true });
});

/** Runs a command line until its request is checked, and returns that request. */
async function readRequest(
  spelling: Spelling,
  command: ClusterCommand,
  args: readonly string[],
): Promise<unknown> {
  const checkRequest = vi.fn<(request: unknown) => never>(() => {
    throw new Error('The request has arrived.');
  });
  const load = vi.spyOn(command, 'load').mockResolvedValue({ checkRequest });
  onTestFinished(() => load.mockRestore());
  const { code, stderr } = await captureOutput(() => programs[spelling](command.name, args));
  expect([code, stderr]).toEqual([1, expect.stringContaining('The request has arrived.')]);
  return checkRequest.mock.lastCall?.[0];
}

const spellings = Object.keys(programs) as Spelling[];

test.each(
  spellings.flatMap((spelling) =>
    catalogue.filter((one) => hasCommand(spelling, one)).map((one) => [spelling, one.name, one] as const),
  ),
)('the %s spelling of %s passes its operands and options to the command', async (spelling, _, command) => {
  const { operands, options } = command;
  const hasReason = options.some(({ isRequired }) => isRequired === true);
  const args = [...(operands === undefined ? [] : ['word']), ...(hasReason ? ['--because', 'lunch'] : [])];
  expect(await readRequest(spelling, command, args)).toMatchObject({
    ...(operands && { [operands.key]: operands.are.includes('...') ? ['word'] : 'word' }),
    ...(hasReason && { because: 'lunch' }),
  });
});

test.each(['logs', 'ssh', 'switchover', 'finalize'])('every spelling has %s', (name) => {
  const commands = catalogue.filter((one) => one.name === name);
  expect(spellings.filter((spelling) => commands.some((one) => hasCommand(spelling, one)))).toEqual(
    spellings,
  );
});

test('the nodes of replace are its operands, and not the setting --nodes', async () => {
  const [replace] = catalogue.filter(({ name }) => name === 'replace') as [ClusterCommand];
  expect(await readRequest('release', replace, ['kv-1', '--nodes', '5'])).toMatchObject({ nodes: ['kv-1'] });
});

test('--policy passes the text of its file, and a missing file is named', async () => {
  const [access] = catalogue.filter(({ name }) => name === 'access') as [ClusterCommand];
  const path = join(folder, 'rules.hcl');
  const args = ['issue', 'shop', '--policy', path];
  expect((await captureOutput(() => programs.defined('access', args))).stderr).toMatch(
    /^--policy: .*rules\.hcl/,
  );
  await writeFile(path, 'rules');
  expect(await readRequest('defined', access, args)).toMatchObject({ policy: 'rules' });
});

test.each([
  ['backup list prod', 'backup prod list'],
  ['access issue prod shop --days 3', 'access prod issue shop --days 3'],
  ['logs kv-1 prod', 'logs prod kv-1'],
])('%s prints the words in the right order', async (given, corrected) => {
  const { code, stderr } = await captureOutput(() => moultProgram(given.split(' '), {}));
  expect([code, stderr]).toEqual([1, expect.stringContaining(`next: npx moult ${corrected}\n`)]);
});
