import { expect, test, vi } from 'vitest';
import * as guard from '../../locate/adopted-guard.js';
import { AdoptedOperator } from '../../testing/advice-net/adopted-operator.js';
import { MemoryScalingGroup } from '../../testing/memory-scaling-group.js';

const done = { exitCode: 0 };
const scripted = { run: 'true\n', serviceVersion: '1' };
const scriptKey = 'moult/_adopted/kv/restart-script';

/** A simulated cluster whose nodes report `facts`, which a test may change. */
async function createCluster() {
  const operator = await AdoptedOperator.create();
  const { session, bootFacts: facts } = operator.world;
  const { restarts } = operator.scenario.world;
  const count = (what: 'reboots' | 'scripts' | 'starts') =>
    session.cluster.nodes.map(({ instance }) => restarts.historyOf(instance)[what]);
  return { operator, facts, count, ...session };
}

const bootFile = (path: string, text: string) => ({ bootFiles: [{ path, text: btoa(text) }] });

test.each([
  ['data-not-mounted-at-boot', { unmounted: ['/srv/kv'] }, 'RequiresMountsFor=/srv/kv'],
  [
    'boot-script-destroys-data',
    bootFile('/etc/rc.local', 'mkfs.ext4 /dev/sdf'),
    '--accept-loss /etc/rc.local',
  ],
  ['survey-failed', { leaves: 'unknown' }, 'cannot be inspected'],
])('%s refuses a reboot, and no plain restart', async (reason, found, remedy) => {
  const { operator, facts, count } = await createCluster();
  Object.assign(facts, found);
  const refused = await operator.run('restart', { reboot: true });
  expect([refused.exitCode, ...new Set(refused.reasons)]).toEqual([4, reason]);
  expect(refused.said).toContain(remedy);
  expect(await operator.run('restart')).toMatchObject(done);
  expect(count('reboots')).toEqual([0, 0, 0]);
});

test('a unit that leaves its cluster refuses every restart', async () => {
  const { operator, facts } = await createCluster();
  facts['leaves'] = true;
  expect((await operator.run('restart')).reasons).toContain('unit-leaves-cluster');
});

test('a node that has become unsafe during a run is not stopped for its reboot', async () => {
  const { operator, facts, count } = await createCluster();
  operator.onStep = (step) => {
    if (step === 'reboot') Object.assign(facts, { unmounted: ['/srv/kv'] });
  };
  expect(await operator.run('restart', { reboot: true })).toMatchObject({ exitCode: 3 });
  expect(count('reboots')).toEqual([1, 0, 0]);
  expect(operator.scenario.world.service.upVoters()).toHaveLength(3);
});

test('a node that its script has made unsafe is not rebooted', async () => {
  const { operator, facts, count } = await createCluster();
  operator.onStep = (step) => {
    if (step === 'run-script') Object.assign(facts, { unmounted: ['/srv/kv'] });
  };
  expect(await operator.run('restart', { ...scripted, reboot: true })).toMatchObject({ exitCode: 3 });
  expect(count('reboots')).toEqual([0, 0, 0]);
});

test('a script on instance store needs its loss accepted', async () => {
  const { operator, cluster, count } = await createCluster();
  Object.assign(cluster.nodes[1] ?? {}, { storage: 'instance-store' });
  expect((await operator.run('restart', scripted)).reasons).toEqual(['data-on-instance-store']);
  expect(await operator.run('restart', { reboot: true })).toMatchObject(done);
  expect(await operator.run('restart', { ...scripted, acceptLoss: ['instance-store'] })).toMatchObject(done);
  expect(count('scripts')).toEqual([1, 1, 1]);
});

test('a script is stored until its run ends, and another script does not resume that run', async () => {
  const { operator, count } = await createCluster();
  operator.onStep = (step) => {
    if (step === 'run-script') operator.interrupt();
  };
  await operator.run('restart', scripted);
  operator.onStep = () => undefined;
  expect(operator.account.store.objects.get(scriptKey)).toBe(scripted.run);
  expect((await operator.run('restart', { ...scripted, run: 'false' })).reasons).toEqual(['under-way']);
  expect((await operator.run('restart', { ...scripted, serviceVersion: '10' })).reasons).toEqual([
    'under-way',
  ]);
  expect(await operator.run('restart', { ...scripted, run: 'true\r\n' })).toMatchObject(done);
  expect([count('scripts'), operator.account.store.objects.has(scriptKey)]).toEqual([[1, 1, 1], false]);
});

test('a script never counts as rehearsed, whereas a reboot needs no rehearsal', async () => {
  const { operator } = await createCluster();
  vi.spyOn(guard, 'withDefinedChecks').mockImplementation((account) =>
    Promise.resolve({ ...account, requiresRehearsal: true }),
  );
  expect((await operator.run('restart', scripted)).reasons).toEqual(['not-rehearsed']);
  expect(await operator.run('restart', { reboot: true })).toMatchObject(done);
  const { said } = await operator.run('restart', { ...scripted, skipRehearsal: 'urgent' });
  expect(said).toContain('This change was not rehearsed. Reason: urgent');
});

test('an upgrade can be rolled back after restarts, but not after a script', async () => {
  const { operator } = await createCluster();
  for (const line of ['upgrade', 'restart', 'restart', 'rollback', 'upgrade'])
    expect(await operator.run(line), line).toMatchObject(done);
  expect(await operator.run('restart', { ...scripted, serviceVersion: '2' })).toMatchObject(done);
  expect((await operator.run('rollback')).reasons).toEqual(['nothing-to-roll-back']);
  expect(await operator.run('restart')).toMatchObject(done);
  expect((await operator.run('rollback')).reasons).toEqual(['nothing-to-roll-back']);
});

test('a recorded blocker of upgrades refuses them, and no restart', async () => {
  const { operator, cluster } = await createCluster();
  expect(await operator.run('upgrade')).toMatchObject(done);
  Object.assign(cluster, {
    blockers: [{ reason: 'data-on-root', strategies: ['upgrade'], says: 'on root.' }],
  });
  for (const line of ['upgrade', 'rollback'])
    expect(await operator.run(line)).toMatchObject({ exitCode: 4, reasons: ['data-on-root'] });
  expect(await operator.run('restart')).toMatchObject(done);
});

test('Auto Scaling is suspended whenever a member is out, even if something has resumed it', async () => {
  const { operator, account, cluster } = await createCluster();
  const group = new MemoryScalingGroup(
    'kv',
    cluster.nodes.map(({ instance }) => instance),
  );
  Object.assign(account, { cloud: group.cloud });
  for (const node of cluster.nodes) Object.assign(node, { group: 'kv' });
  const wasSuspended: boolean[] = [];
  operator.onStep = (step) => {
    if (step === 'take-down') wasSuspended.push(group.suspended.has('ReplaceUnhealthy'));
    if (step === 'hand-over') group.suspended.clear();
  };
  expect(await operator.run('restart')).toMatchObject(done);
  expect([wasSuspended, group.suspended.size]).toEqual([[true, true, true], 0]);
});
