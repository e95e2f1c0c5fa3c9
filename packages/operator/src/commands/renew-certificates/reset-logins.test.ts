import { breakNode } from '@moult/rolling-upgrade/simulator';
import { type LoginSupport, type LoginUse, requireCapability } from '@moult/service';
import { expect, test, vi } from 'vitest';
import * as observations from '../../rollout/observe-until-healthy.js';
import { SimulatedOperator } from '../../testing/simulated-operator.js';
import { followAdvice } from '../../testing/follow-advice.js';
import {
  createUpgradedCluster,
  interruptions,
  readVersions,
  runUntil,
  runUntilHalt,
} from '../../testing/unfinished-operations.js';

const reset = 'renew-certificates --reset-logins';
const parameter = '/moult/prod/consul/password-admin';

/** Gives the service a login that every member rejects until it is reset. A member whose answer is null does not respond. */
function changeLogin(operator: SimulatedOperator, ...neededFor: LoginUse[]) {
  const members = { answers: [false, false, false] as (boolean | null)[], resets: [] as unknown[] };
  const logins: LoginSupport = {
    list: ({ reach }) => {
      const isAccepted = (node: string): Promise<boolean> => {
        const answer = members.answers[reach.nodes.indexOf(node)] ?? null;
        return answer === null ? Promise.reject(new Error('timeout')) : Promise.resolve(answer);
      };
      return Promise.resolve([{ user: 'admin', parameter, neededFor, isAccepted }]);
    },
    reset: ({ users, responding }) => {
      members.resets.push({ users, responding });
      members.answers = [true, true, true];
      return Promise.resolve();
    },
  };
  Object.assign(requireCapability(operator.service.definition, 'provisioning'), { logins });
  return { members, logins };
}

function listRunning({ scenario }: SimulatedOperator): readonly string[] {
  return [...scenario.world.cloud.machines].flatMap(([id, { service }]) =>
    service === 'running' ? [id] : [],
  );
}

test.each([
  ['an upgrade', 'apply', 'restart', { version: '3' }],
  ['a plan', 'plan', 'restart', { version: '3' }],
  ['a rollback', 'rollback', 'restart', {}],
  ['a replacement', 'replace kv-2', 'restart', {}],
  ['a rebuild', 'replace kv-2 --rebuild', 'membership', {}],
  ['a resize', 'apply', 'membership', { nodes: 5 }],
  ['a rotation', 'renew-certificates', 'restart', {}],
  ['a password rotation', 'renew-certificates --passwords', 'health', {}],
  ['a change of settings', 'apply', 'restart', { clusterSettings: { limit: 2 } }],
  ['a backup', 'backup', 'backup', {}],
] as const)(
  '%s is refused before it begins, and works after the advised reset',
  async (_, line, use, edit) => {
    const operator = await createUpgradedCluster(3, 5);
    const before = listRunning(operator);
    changeLogin(operator, use);
    operator.edit(edit);
    const refused = await operator.run(line);
    expect(refused).toMatchObject({ exitCode: 4, reasons: ['not-let-in'], next: reset });
    expect(refused.said).toContain(`login of admin, which is stored in the SSM parameter ${parameter}`);
    expect([listRunning(operator), operator.service.steps]).toEqual([before, []]);
    expect((await operator.run('status')).status?.unfinished).toEqual([]);
    expect(await operator.run(reset)).toMatchObject({ exitCode: 0 });
    expect(await operator.run(line)).toMatchObject({ exitCode: 0 });
  },
);

test('a login that a run does not need is reported by status, and does not refuse the run', async () => {
  const operator = new SimulatedOperator();
  const { members } = changeLogin(operator, 'membership');
  expect(await operator.run('replace kv-2')).toMatchObject({ exitCode: 0 });
  const { status, said } = await operator.run('status');
  expect(status?.rejectedLogins).toMatchObject([{ user: 'admin', parameter }]);
  expect(said.split('\n').at(-1)).toMatch(/^next: .*--reset-logins/);
  members.answers = [null, false, false];
  expect(await followAdvice(operator, 'status')).toEqual(['status: 0', `${reset}: 0`, 'status: 0']);
  expect(members.resets).toEqual([{ users: ['admin'], responding: ['kv-2', 'kv-3'] }]);
});

test('a halted run resumes only after the reset, which status advises first', async () => {
  const operator = new SimulatedOperator();
  operator.edit({ version: '2' });
  await runUntilHalt(operator, 'apply');
  changeLogin(operator, 'restart');
  expect(await operator.run('status')).toMatchObject({ next: reset });
  expect(await operator.run('resume')).toMatchObject({ reasons: ['not-let-in'], next: reset });
  await followAdvice(operator, reset);
  expect(await readVersions(operator)).toEqual(['2', '2', '2']);
});

test('a halt names a login that was changed during the run', async () => {
  const operator = new SimulatedOperator();
  const halted = await runUntil(operator, 'replace kv-2 --rebuild', 'start-service', () => {
    changeLogin(operator, 'membership');
    const newest = operator.scenario.world.cloud.machines.get(listRunning(operator).at(-1) ?? '');
    if (newest !== undefined) newest.lost = true;
  });
  expect(halted).toMatchObject({ exitCode: 3, next: reset });
  expect(await operator.run('status')).toMatchObject({ next: reset });
});

test('a rejected login blocks no abort, no repair of a lost instance and no restore', async () => {
  const operator = await createUpgradedCluster();
  await runUntilHalt(operator, 'replace kv-3');
  changeLogin(operator, 'restart');
  expect((await operator.run('abort')).reasons).not.toContain('not-let-in');
  breakNode(operator.scenario, 'kv-2', 'terminated');
  expect(await operator.run('replace kv-2')).toMatchObject({ exitCode: 0 });
  expect(await operator.run('restore')).toMatchObject({ exitCode: 0 });
});

test('the login of the health checks replaces the advice to repair, and another login does not', async () => {
  const operator = new SimulatedOperator();
  for (const node of ['kv-1', 'kv-2']) breakNode(operator.scenario, node, 'terminated');
  const { next } = await operator.run('status');
  changeLogin(operator, 'backup');
  expect(await operator.run('status')).toMatchObject({
    next,
    said: expect.stringContaining(parameter) as string,
  });
  changeLogin(operator, 'health');
  expect(await operator.run('status')).toMatchObject({ next: reset });
  expect(await operator.run('replace kv-3')).toMatchObject({ reasons: ['not-let-in'], next: reset });
});

test.each([[[null, null, null]], [[false, null, null]], [[false, true, true]]])(
  'only the rejection of a majority counts, and not %j',
  async (answers) => {
    const operator = new SimulatedOperator();
    const { members } = changeLogin(operator, 'health');
    members.answers = answers;
    expect(await operator.run('status')).toMatchObject({ next: null });
    expect(await operator.run('replace kv-2')).toMatchObject({ exitCode: 0 });
    expect(await operator.run(reset)).toMatchObject({ exitCode: answers.includes(true) ? 0 : 4 });
    expect(members.resets).toEqual([]);
  },
);

test('secrets that cannot be read block nothing', async () => {
  const operator = new SimulatedOperator();
  changeLogin(operator, 'health').logins.list = () => Promise.reject(new Error('access denied'));
  expect(await operator.run('replace kv-2')).toMatchObject({ exitCode: 0 });
});

test.each(['passwords', 'restore'] as const)('an unfinished operation raises no alarm: %s', async (kind) => {
  const operator = await createUpgradedCluster();
  await interruptions[kind](operator);
  changeLogin(operator, 'health');
  expect((await operator.run('status')).said).not.toContain(parameter);
  expect(await operator.run(reset)).toMatchObject({ exitCode: 4 });
});

test('a new cluster, which has no users yet, raises no alarm', async () => {
  const operator = new SimulatedOperator();
  const seen = await operator.scenario.observe();
  const volumes = seen.cloud.volumes.map((volume) => ({ ...volume, founding: true as const }));
  using _ = vi
    .spyOn(observations, 'observeUntilHealthy')
    .mockResolvedValue({ ...seen, cloud: { ...seen.cloud, volumes } });
  changeLogin(operator, 'health');
  expect((await operator.run('status')).said).not.toContain(parameter);
});

test('a reset that fails says why', async () => {
  const operator = new SimulatedOperator();
  changeLogin(operator).logins.reset = () => Promise.reject(new Error('no primary'));
  const { exitCode, said } = await operator.run(reset);
  expect([exitCode, said]).toEqual([3, expect.stringContaining('no primary')]);
});
