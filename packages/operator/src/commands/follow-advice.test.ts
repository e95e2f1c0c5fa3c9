import { expect, test } from 'vitest';
import { operationKinds } from '../state/admit.js';
import type { SimulatedOperator } from '../testing/simulated-operator.js';
import { followAdvice } from '../testing/follow-advice.js';
import { createUpgradedCluster, interruptions, readVersions } from '../testing/unfinished-operations.js';

type Kind = (typeof operationKinds)[number];

/** The commands that need an edit of the definition. */
const edits: Record<string, Parameters<SimulatedOperator['edit']>[0]> = {
  'apply version': { version: '3' },
  'apply nodes': { nodes: 5 },
  'apply settings': { clusterSettings: { limit: 3 } },
};
const prompting = [
  ...Object.keys(edits),
  'replace kv-1 --rebuild',
  'finalize',
  'restore',
  'access enable',
  'switchover',
];
const commands = [
  ...prompting,
  'plan',
  'apply',
  'apply --backup',
  'rollback',
  'repair',
  'replace kv-2',
  'backup',
  'restore --abandon',
  'renew-certificates',
  'renew-certificates --reread',
  'renew-certificates --undo',
  'renew-certificates --passwords',
  'pause',
  'resume',
  'abort',
  'outputs',
  'status',
  'renew-certificates --reset-logins',
];

/** A plain `npm test` runs every seventh case, which reaches every operation and every command. */
function selectCases(lines: readonly string[]) {
  const all = operationKinds.flatMap((kind) => lines.map((command) => ({ kind, command })));
  return process.env['MOULT_SWEEPS'] === 'sample' ? all.filter((_, at) => at % 7 === 0) : all;
}

/** The version that the operator who began the operation wanted, unless the command has succeeded in changing it. */
function findIntendedVersion(kind: Kind, command: string, hasSucceeded: boolean): string {
  if (hasSucceeded && command === 'apply version') return '3';
  if (hasSucceeded && command === 'rollback') return kind === 'upgrade' || kind === 'settings' ? '2' : '1';
  return kind === 'upgrade' ? '3' : kind === 'rollback' ? '1' : '2';
}

async function expectHealth(
  operator: SimulatedOperator,
  kind: Kind,
  command: string,
  log: readonly string[],
) {
  const story = log.join('\n');
  const { status } = await operator.run('status');
  // A cleanup waits for the next apply.
  expect(
    status?.unfinished?.filter((one) => one.kind !== 'resize-cleanup'),
    story,
  ).toEqual([]);
  expect(
    status?.nodes.map(({ isHealthy }) => isHealthy),
    story,
  ).toEqual(operator.terraform.stack.nodes.map(() => true));
  const versions = new Set(await readVersions(operator));
  // An abort leaves the nodes on the versions that they have.
  if (command !== 'abort' || !['upgrade', 'rollback'].includes(kind))
    expect([...versions], story).toEqual([
      findIntendedVersion(kind, command, log[0]?.endsWith(': 0') === true),
    ]);
  // A restore and the loss of every instance stop all members.
  if (!operator.service.steps.includes('load') && kind !== 'creation')
    expect(operator.scenario.world.sampler.violations, story).toEqual([]);
}

test.each(selectCases(commands))(
  'the advice ends in health after $command during $kind',
  async ({ kind, command }) => {
    const operator = await createUpgradedCluster(3, 5);
    await interruptions[kind](operator);
    expect((await operator.run('status')).status?.unfinished?.map((one) => one.kind)).toEqual([kind]);
    const theirs = operator.definition;
    operator.edit(edits[command] ?? {});
    const exitCodes: number[] = [];
    const log = await followAdvice(operator, command in edits ? 'apply' : command, ({ exitCode }) => {
      exitCodes.push(exitCode);
      // The operator takes back an edit that was refused.
      if (exitCodes[0] === 4) operator.definition = theirs;
    });
    await expectHealth(operator, kind, command, log);
  },
);

test.each(selectCases(prompting))(
  'the advice ends in health if $kind begins during the prompt of $command',
  async ({ kind, command }) => {
    const operator = await createUpgradedCluster(3, 5);
    const theirs = operator.definition;
    operator.edit(edits[command] ?? {});
    operator.onPrompt = async () => {
      operator.definition = theirs;
      await interruptions[kind](operator);
    };
    const log = await followAdvice(operator, command in edits ? 'apply' : command);
    expect(operator.onPrompt).toBeUndefined();
    // An apply that succeeds has made its own change.
    const isApplied = command in edits && log[0] === 'apply: 0';
    const stored = String(operator.account.store.objects.get('moult/prod/consul/definition.json'));
    const { version: _, ...edit } = isApplied ? (edits[command] ?? {}) : {};
    expect(JSON.parse(stored)).toMatchObject({ current: { definition: edit } });
    await expectHealth(operator, kind, command, log);
  },
);
