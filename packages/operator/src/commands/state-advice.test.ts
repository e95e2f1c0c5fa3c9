import { breakNode } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { listNetCases } from '../testing/advice-net/cases.js';
import { runNetCase } from '../testing/advice-net/run-case.js';
import { followAdvice } from '../testing/follow-advice.js';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import { createUpgradedCluster, readVersions, runUntil } from '../testing/unfinished-operations.js';

test.each([
  'leader upgrade paused at mount-volume 2, kv-3 terminated',
  'leader upgrade halted at start-service 2, kv-1 lost with the majority',
  'leaderless rotation halted at mount-volume 2, kv-2 stopped',
  'leader growth killed at start-service 2, kv-4 lost with the majority',
  'leader growth halted at add-member 2, kv-5 unreachable',
  'leader rollback running at start-service 1, kv-2 crash-looping',
  'leader rollback running at set-guard 1, kv-1 terminated',
  'leader rollback killed at start-service 1, kv-3 stopped',
  'leader rollback running at take-down 2, kv-3 stopped',
  'leader creation paused at start-service 2, kv-1 crash-looping',
  'leader repair running at set-guard 1, kv-1 unable to catch up',
  'leader rebuild halted at move-address 1, kv-3 crash-looping',
  'leader shrinking halted at retire-old 1, kv-4 crash-looping',
  'leader shrinking halted at remove-member 1, kv-4 terminated',
  'leader shrinking paused at remove-member 2, kv-1 lost with the majority',
  'leader settings running at store 1, kv-1 crash-looping',
  'leader passwords running at passwords 1, kv-2 crash-looping',
  'leader finalization running at finalize 1, kv-2 terminated',
  'leader restore running at load 1, kv-1 crash-looping',
  'adopted upgrade running at take-down 2, kv-1 crash-looping',
  'adopted upgrade running at take-down 2, kv-2 stopped',
  'adopted upgrade halted at take-down 2, kv-2 terminated',
  'adopted upgrade halted at take-down 2, kv-1 stopped',
  'adopted upgrade halted at take-down 1, kv-1 crash-looping',
  'adopted upgrade running at replace-root 1, kv-1 terminated',
  'adopted rollback running at hand-over 3, kv-2 lost with the majority',
])('the net holds for %s', async (title) => {
  const found = listNetCases().filter((one) => one.title === title);
  expect(found).toHaveLength(1);
  for (const one of found) await runNetCase(one);
});

test('status names a spare instance, and the advice only terminates it', async () => {
  const operator = new SimulatedOperator();
  const { effects } = operator.scenario.world;
  operator.edit({ version: '2' });
  let proofs = 0;
  operator.onStep = (step) => {
    if (step === 'prove' && (proofs += 1) === 3) operator.account.hands.nextCall = 'refused';
  };
  await operator.run('apply');
  await operator.run('abort');
  effects.clear();
  const { said, next } = await operator.run('status');
  expect(said).toContain('kv-3 has the spare instance i-003.');
  expect(said).not.toContain('of i-003 changes');
  expect(await operator.run(next ?? '')).toMatchObject({ exitCode: 0 });
  expect([effects.get('terminate'), effects.get('launch')]).toEqual([1, undefined]);
});

test('after an aborted rollback, the advice does not apply the definition again', async () => {
  const operator = await createUpgradedCluster();
  await runUntil(operator, 'rollback', 'retire-old');
  expect(await operator.run('abort')).toMatchObject({ next: 'rollback' });
  breakNode(operator.scenario, 'kv-3', 'terminated');
  await followAdvice(operator, 'status');
  expect(await readVersions(operator)).toEqual(['1', '1', '1']);
});

test('a rollback whose image fails offers no rollback, and is undone only after a second machine', async () => {
  const operator = await createUpgradedCluster();
  operator.scenario.world.cloud.crashingImages.add('ami-1');
  const halt = await operator.run('rollback');
  expect(halt.said).not.toMatch(/moult rollback|^ +rollback:/m);
  expect(await followAdvice(operator, halt.next ?? '')).toEqual([
    'abort: 3',
    'replace kv-2: 3',
    'abort: 3',
    'apply: 0',
    'status: 0',
  ]);
  expect(await readVersions(operator)).toEqual(['2', '2', '2']);
});

test('a run is resumed once the member at which it has halted is healthy again', async () => {
  const operator = new SimulatedOperator();
  const third = operator.scenario.world.cloud.machines.get('i-003') ?? { isCrashing: false };
  operator.edit({ version: '2' });
  const halt = await runUntil(operator, 'apply', 'start-service', () => (third.isCrashing = true));
  expect(halt).toMatchObject({ exitCode: 3, next: 'abort' });
  third.isCrashing = false;
  expect(await followAdvice(operator, 'status')).toEqual(['status: 0', 'resume: 0', 'status: 0']);
});

test('no new machine is advised while most members crash', async () => {
  const operator = new SimulatedOperator();
  operator.scenario.world.cloud.crashingImages.add('ami-1');
  expect(await operator.run('status')).toMatchObject({ next: 'logs kv-1 --since 15m' });
});
