import type { RunRecord } from '@moult/aws/internal';
import type { Halt } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { commandHints } from '../messages/command-hints.js';
import { decideOn } from '../testing/decide-on.js';
import type { ActionCommand, CommandContext } from './next-action.js';
import type { Situation } from './situation.js';

const who: CommandContext = {
  release: 'infra-v2',
  previous: 'infra-v1',
  environment: 'prod',
  state: 's3://bucket/terraform/prod',
  hints: commandHints('infra-v2', 'x', 'nx', { variables: { ENV: 'prod' }, flags: {}, args: [] }),
};
const run = (intent: RunRecord['intent'], release = 'infra-v2') => ({
  record: { run: 'r1', intent, release, by: 'ada', since: '2026-01-02T03:04:05Z' },
});
const halt = {} as Halt;

const nothing: Situation = { kind: 'nothing-yet' };
const unfinished: Situation = { kind: 'stack-unfinished' };
const empty: Situation = { kind: 'no-machines' };
const created = (...releases: string[]): Situation => ({ kind: 'created', applied: 'infra-v2', releases });
const left = (intent: RunRecord['intent']): Situation => ({
  kind: 'aborted-incomplete',
  ...run(intent),
  left: ['consul-2'],
});
const leftWithinRelease: Situation = {
  kind: 'aborted-incomplete',
  record: { ...run('rollback').record, from: { release: 'infra-v2', imageId: 'ami-a' } },
  left: ['consul-2'],
};
const going = (intent: RunRecord['intent'], release?: string): Situation => ({
  kind: 'under-way',
  ...run(intent, release),
});
const paused: Situation = { kind: 'paused', because: 'lunch', ...run('upgrade') };
const halted = (intent: RunRecord['intent']): Situation => ({ kind: 'halted', halt, ...run(intent) });
const aborting: Situation = { kind: 'aborting', ...run('upgrade') };
const strays: Situation = { kind: 'stack-lost', instances: ['i-1'], record: null };
const gone: Situation = { kind: 'stack-lost', instances: [], record: run('upgrade').record };

const v2 = (command: string): string => `ENV=prod npx nx run infra-v2:${command}`;
const v1 = (command: string): string => `ENV=prod npx nx run infra-v1:${command}`;
const because = '-- --because "…"';

/** The expected result: the name of an action, or for a refusal the command that it suggests. */
type Expected = string | readonly [next: string | undefined];

const table: readonly (readonly [ActionCommand, Situation, Expected])[] = [
  ['create', nothing, 'make'],
  ['create', unfinished, 'make'],
  ['create', empty, 'make'],
  ['create', created('infra-v2'), 'make'],
  ['create', created('infra-v1'), [v2('upgrade')]],
  ['create', created('infra-v1', 'infra-v2'), [v2('upgrade')]],
  ['create', left('create'), 'make'],
  ['create', left('upgrade'), [v2('status')]],
  ['create', left('rollback'), [v2('status')]],
  ['create', leftWithinRelease, [v2('status')]],
  ['rollback', left('create'), [v2('status')]],
  ['rollback', left('heal'), [v2('status')]],
  ['create', going('create'), 'resume'],
  ['create', going('heal'), 'resume'],
  ['create', halted('create'), 'resume'],
  ['create', going('upgrade'), [v2('upgrade')]],
  ['create', going('create', 'infra-v1'), [v1('create')]],
  ['create', going('heal', 'infra-v1'), [v1('create')]],
  ['upgrade', nothing, [v2('create')]],
  ['upgrade', unfinished, [v2('create')]],
  ['upgrade', empty, [v2('create')]],
  ['upgrade', created('infra-v1'), 'roll'],
  ['upgrade', left('upgrade'), 'roll'],
  ['upgrade', going('upgrade'), 'resume'],
  ['upgrade', paused, 'resume'],
  ['upgrade', aborting, 'resume'],
  ['upgrade', halted('create'), [v2('create')]],
  ['upgrade', going('rollback', 'infra-v1'), [v2('rollback')]],
  ['upgrade', going('rollback', 'infra-v7'), [`ENV=prod npx nx run infra-v7:resume ${because}`]],
  ['rollback', nothing, [v1('create')]],
  ['rollback', empty, [v1('create')]],
  ['rollback', created('infra-v2'), 'roll'],
  ['rollback', left('upgrade'), 'roll'],
  ['rollback', going('upgrade'), [v2(`pause ${because}`)]],
  ['rollback', { ...run('upgrade'), kind: 'under-way', runnerGone: true }, 'abort-and-roll'],
  ['rollback', halted('upgrade'), 'abort-and-roll'],
  ['rollback', paused, 'abort-and-roll'],
  ['rollback', aborting, 'abort-and-roll'],
  ['rollback', halted('create'), [v2('create')]],
  ['rollback', going('rollback', 'infra-v1'), 'resume'],
  ['rollback', going('rollback'), 'resume'],
  ['rotate', nothing, [v2('create')]],
  ['rotate', empty, [v2('create')]],
  ['rotate', created('infra-v2'), 'roll'],
  ['rotate', created('infra-v1'), [v1('renew-certificates')]],
  ['rotate', created('infra-v1', 'infra-v2'), [v2('upgrade')]],
  ['rotate', left('upgrade'), [v2('status')]],
  ['rotate', going('upgrade'), [v2('upgrade')]],
  ['rotate', halted('upgrade'), [v2('upgrade')]],
  ['rotate', going('rollback', 'infra-v1'), [v2('rollback')]],
  ['rotate', going('upgrade', 'infra-v1'), [v1('upgrade')]],
  ['pause', nothing, [v2('status')]],
  ['pause', left('upgrade'), [v2('status')]],
  ['pause', going('upgrade'), 'record'],
  ['pause', going('upgrade', 'infra-v7'), 'record'],
  ['pause', halted('upgrade'), [v2('status')]],
  ['pause', aborting, [v2('status')]],
  ['resume', created('infra-v2'), [v2('status')]],
  ['resume', going('upgrade'), 'resume'],
  ['resume', aborting, 'resume'],
  ['resume', halted('upgrade'), 'record-and-resume'],
  ['resume', paused, 'record-and-resume'],
  ['abort', going('upgrade'), 'record-and-resume'],
  ['abort', halted('upgrade'), 'record-and-resume'],
  ['abort', aborting, 'resume'],
  ['abort', going('upgrade', 'infra-v7'), [`ENV=prod npx nx run infra-v7:abort ${because}`]],
  ['plan', nothing, 'show'],
  ['plan', unfinished, 'show'],
  ['plan', empty, 'show'],
  ['plan', created('infra-v1'), 'show'],
  ['plan', going('upgrade'), 'show'],
  ['create', strays, [undefined]],
  ['upgrade', gone, [v2('destroy')]],
];

test.each(
  table.map(([command, situation, expected]) => [command, situation.kind, situation, expected] as const),
)('%s when the cluster is %s', async (command, _, situation, expected) => {
  const action = await decideOn(command, situation, who);
  if (typeof expected === 'string') expect(action.kind).toBe(expected);
  else expect(action.kind === 'refused' && action.next).toBe(expected[0]);
});

test('a refusal is a sentence, and its next is one command', async () => {
  const actions = await Promise.all(table.map(([command, situation]) => decideOn(command, situation, who)));
  const refusals = actions.filter(({ kind }) => kind === 'refused');
  expect(refusals.length).toBeGreaterThan(20);
  for (const { because: sentence, next } of refusals) {
    expect(sentence).toMatch(/^\S.*[^.]\.$/);
    if (next !== undefined)
      expect(next).toMatch(/^ENV=prod npx nx run infra-v\d:[a-z-]+( -- --because "…")?$/);
  }
});

test('create is a creation while no instance runs, and otherwise a repair', async () => {
  expect(await decideOn('create', empty, who)).toMatchObject({ kind: 'make', intent: 'create' });
  expect(await decideOn('create', nothing, who)).toMatchObject({ kind: 'make', intent: 'create' });
  expect(await decideOn('create', created('infra-v2'), who)).toMatchObject({
    kind: 'make',
    intent: 'heal',
  });
});

test('the first release cannot be rolled back', async () => {
  const first = { ...who, release: 'infra-v1', previous: undefined };
  expect(await decideOn('rollback', created('infra-v1'), first)).toMatchObject({
    kind: 'refused',
    exitCode: 1,
  });
});

test.each(['create', 'replace'] as const)('%s during a paused upgrade suggests an abort', async (command) => {
  expect(await decideOn(command, paused, who)).toMatchObject({
    next: expect.stringContaining('abort') as unknown,
  });
});

test.each([
  ['create', left('upgrade'), 'rollback'],
  ['create', left('rollback'), 'upgrade'],
  ['create', leftWithinRelease, 'rollback'],
  ['rollback', left('heal'), 'create'],
] as const)(
  'a refused %s names the command that follows an abort (%#)',
  async (command, situation, remedy) => {
    expect(await decideOn(command, situation, who)).toMatchObject({
      because: expect.stringContaining(v2(remedy)) as unknown,
    });
  },
);
