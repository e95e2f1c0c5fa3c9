import * as operator from '@moult/operator/internal';
import { afterEach, expect, test, vi } from 'vitest';
import { captureOutput } from '../testing/capture-output.js';
import { listCommands, type Program } from '../testing/list-commands.js';
import { moultProgram } from './moult-program.js';
import { releaseProgram, type ReleaseToLoad } from './release-program.js';
import { runSetupProgram } from './setup-program.js';
import * as prompts from '../output/prompt.js';

afterEach(() => void vi.restoreAllMocks());

const release = {
  name: 'infra-v1',
  image: { name: 'kv', version: 'v1' },
  package: { name: 'infra-v1', version: '1.0.0' },
  load: () => Promise.reject(new Error('Help must not load the release.')),
} as ReleaseToLoad;

/** The last words of the commands that only read, or that run the user's own command. */
const readOnly = 'connect diff journal list logs open outputs plan policy preflight print schema ssh status';

test.each<[string, Program, readonly string[]]>([
  ['moult', (args) => moultProgram(args, {}), ['service check', 'snapshot decrypt']],
  ['a release', (args) => releaseProgram(release, args, {}), []],
  ['infra-setup', (args) => runSetupProgram(args, {}), []],
])('every command of %s that changes something has --yes', async (_, program, alsoReadOnly) => {
  const changing = (await listCommands(program)).filter(
    ({ name }) => !readOnly.split(' ').includes(name.replace(/.* /, '')) && !alsoReadOnly.includes(name),
  );
  expect(changing).not.toEqual([]);
  expect(changing.filter(({ options }) => !options.includes('--yes')).map(({ name }) => name)).toEqual([]);
});

/** Runs `adopt --yes` up to the login, and returns whether it accepts an unknown host key. With null, there is no terminal. */
async function acceptsHostKey(answer: string | null): Promise<boolean> {
  const { signal } = new AbortController();
  const account = { say: () => undefined, interrupts: { first: signal } } as unknown as operator.Account;
  const decisions: boolean[] = [];
  vi.spyOn(prompts, 'openPrompt').mockReturnValue(answer === null ? null : () => Promise.resolve(answer));
  vi.spyOn(operator, 'withAdoptedAccount').mockImplementation((_, work) => work(account));
  vi.spyOn(operator, 'adopt').mockImplementation((_, { survey }) => survey() as never);
  vi.spyOn(operator, 'surveyCluster').mockImplementation(async (_, { login }) => {
    decisions.push((await login.confirmKeys?.(['kv-1: ssh-ed25519 SHA256:unknown'])) ?? false);
    return {} as never;
  });
  const { code } = await captureOutput(() => moultProgram(['adopt', 'kv', '--tag', 'Role=kv', '--yes'], {}));
  expect([code, decisions.length]).toEqual([0, 1]);
  return decisions.includes(true);
}

test.each([
  [null, false],
  ['n', false],
  ['y', true],
])(
  'adopt --yes leaves an unknown host key to the prompt: the answer %j gives %j',
  async (answer, accepts) => {
    expect(await acceptsHostKey(answer)).toBe(accepts);
  },
);
