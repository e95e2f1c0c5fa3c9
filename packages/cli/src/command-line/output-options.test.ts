import { expect, test } from 'vitest';
import { listCommands, type Program } from '../testing/list-commands.js';
import { moultProgram } from './moult-program.js';
import { releaseProgram, type ReleaseToLoad } from './release-program.js';
import { runSetupProgram } from './setup-program.js';

const release = {
  name: 'infra-v1',
  image: { name: 'kv', version: 'v1' },
  package: { name: 'infra-v1', version: '1.0.0' },
  load: () => Promise.reject(new Error('Help must not load the release.')),
} as ReleaseToLoad;

test.each<[string, Program, readonly string[], readonly string[]]>([
  [
    'moult',
    (args) => moultProgram(args, {}),
    ['connect', 'logs', 'ssh', 'service print', 'cluster connect', 'cluster logs', 'cluster ssh'],
    ['apply', 'rollback', 'repair', 'build', 'image build', 'adopt', 'cluster upgrade', 'cluster resume'],
  ],
  [
    'a release',
    (args) => releaseProgram(release, args, {}),
    ['connect', 'logs', 'ssh'],
    ['create', 'upgrade', 'rollback', 'replace', 'resume', 'abort', 'backup', 'restore', 'destroy'],
  ],
  ['infra-setup', (args) => runSetupProgram(args, {}), [], ['create']],
])(
  'every command of %s with a result has --json, and the long ones have --events',
  async (_, program, noResult, long) => {
    const commands = await listCommands(program);
    const lacking = commands.filter(({ options }) => !options.includes('--json'));
    expect(lacking.map(({ name }) => name)).toEqual(noResult);
    const streaming = commands.filter(({ options }) => options.includes('--events'));
    expect(streaming.map(({ name }) => name)).toEqual(expect.arrayContaining([...long]));
  },
);
