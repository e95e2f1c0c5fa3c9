// @module-tag programs
import { beforeAll, describe, expect, test } from 'vitest';
import { fixture, releasedCommits, root } from './baseline.js';
import { brokenCommands, type Commands, commandsSchema, readCommands } from './commands.js';

const commandsOf = (commit: string): Commands =>
  commandsSchema.parse(JSON.parse(fixture(commit, 'commands.json')));
const released = commandsOf('b7c8857');

describe('released commands accept the same flags and variables, with the same defaults', () => {
  let today: Commands;
  beforeAll(async () => {
    today = await readCommands(root);
    // The timeout is long because this setup loads every command-line program, possibly on a busy host.
  }, 300_000);

  test.each(releasedCommits)('%s', (commit) => {
    expect(brokenCommands(commandsOf(commit), today)).toEqual([]);
  });
});

/** The released commands with one option changed. */
const changed = (command: string, option: string, now: Commands[string][string] | undefined): Commands => {
  const { [option]: before, ...others } = released[command] ?? {};
  if (before === undefined) throw new Error(`${command} ${option} was never released`);
  return { ...released, [command]: now === undefined ? others : { ...others, [option]: now } };
};

test('an option or value that a released command no longer accepts is reported', () => {
  const { 'infra-v2 upgrade': gone, ...others } = released;
  expect(gone).toBeDefined();
  const latency = ['local-cloud up', '--latency'] as const;
  const takes = 'one';
  expect([
    ...brokenCommands(released, others),
    ...brokenCommands(released, changed('infra-v2 upgrade', '--no-writes', undefined)),
    ...brokenCommands(released, changed(...latency, { takes, default: 'ec2', choices: ['ec2'] })),
    ...brokenCommands(released, changed('infra-v1 create', '--nodes', { takes: 'several' })),
  ]).toEqual([
    'infra-v2 upgrade is gone',
    'infra-v2 upgrade --no-writes is gone',
    'local-cloud up --latency is "ec2" by default, not "fast"',
    'local-cloud up --latency no longer takes fast',
    'infra-v1 create --nodes takes several, not one',
    'infra-v1 create --nodes no longer reads MOULT_NODES',
  ]);
});

test('new options are allowed, unless they are mandatory', () => {
  const more = { ...released['infra-v2 plan'], '--wide': { takes: 'nothing' } } as const;
  expect(brokenCommands(released, { ...released, 'infra-v2 plan': more, 'infra-v3 plan': {} })).toEqual([]);
  const demanded = { ...more, '--wide': { takes: 'one', mandatory: true } } as const;
  expect(brokenCommands(released, { ...released, 'infra-v2 plan': demanded })).toEqual([
    'infra-v2 plan --wide must be given now',
  ]);
});
