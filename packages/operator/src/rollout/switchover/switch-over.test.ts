import { done } from '@moult/rolling-upgrade';
import { expect, test } from 'vitest';
import { openLease } from '../../state/lease.js';
import { SwitchingCluster } from '../../testing/switching-cluster.js';

/** Confirms the prompt after `change` has happened. */
const confirmAfter = (change: () => unknown) => async () => {
  await change();
  return true;
};

test('the leader moves while the command holds the lease', async () => {
  const cluster = new SwitchingCluster();
  const acquire = async () => (await openLease(cluster.scope.records, Date.now).acquire('other', 1_000)).kind;
  const leases: string[] = [];
  cluster.onRequest = async (to) => {
    leases.push(await acquire());
    cluster.leader = to;
    return done();
  };
  expect(await cluster.switchOver('kv-3')).toBe(0);
  expect([...leases, await acquire()]).toEqual(['taken', 'held']);
  expect(cluster.result).toEqual({ previousLeader: 'kv-1', leader: 'kv-3' });
  expect(cluster.said).toEqual(['switching over from kv-1 to kv-3', 'done: kv-3 is the leader']);
});

test('naming the leader succeeds without a prompt or a request', async () => {
  const cluster = new SwitchingCluster();
  expect(await cluster.switchOver('kv-1', () => Promise.reject(new Error('prompted')))).toBe(0);
  expect(cluster.said).toEqual(['nothing to do: kv-1 already leads']);
  expect([cluster.result, cluster.requests]).toEqual([{ previousLeader: 'kv-1', leader: 'kv-1' }, []]);
});

test('a declined prompt changes nothing, and follows the warning that checks do not apply', async () => {
  const cluster = new SwitchingCluster();
  cluster.checks = { alarms: { names: ['orders-5xx'] } };
  expect(await cluster.switchOver(undefined, () => Promise.resolve(false))).toBe(1);
  expect(cluster.said[0]).toContain('do not apply to a switchover');
  expect(cluster.requests).toEqual([]);
});

test('a candidate that lags for a moment is accepted, and one that keeps lagging is refused', async () => {
  const cluster = new SwitchingCluster();
  cluster.faults = { 'kv-2': { appliedIndex: 1 } };
  await expect(cluster.switchOver('kv-2')).rejects.toMatchObject({
    exitCode: 4,
    reasons: ['member-unhealthy'],
  });
  expect(cluster.requests).toEqual([]);
  cluster.onPause = () => void (cluster.faults = {});
  expect(await cluster.switchOver('kv-2')).toBe(0);
});

test('a change during the prompt is noticed under the lease', async () => {
  const cluster = new SwitchingCluster();
  const fail = confirmAfter(() => (cluster.faults = { 'kv-3': 'silent' }));
  await expect(cluster.switchOver('kv-2', fail)).rejects.toMatchObject({ exitCode: 4 });
  cluster.faults = {};
  const elect = (node: string) => confirmAfter(() => (cluster.leader = node));
  await expect(cluster.switchOver('kv-2', elect('kv-3'))).rejects.toMatchObject({ reasons: ['stale-plan'] });
  expect(await cluster.switchOver('kv-2', elect('kv-2'))).toBe(0);
  expect(cluster.requests).toEqual([]);
});

test("a candidate whose image lacks what the leader's has is refused", async () => {
  const cluster = new SwitchingCluster();
  const lacking = new Set(['kv-2']);
  cluster.checkImage = (node) =>
    node === 'kv-3'
      ? Promise.reject(new Error('timeout'))
      : Promise.resolve({
          requirements: [{ name: 'vector', ...(lacking.has(node) && { problem: 'no file' }) }],
        });
  await expect(cluster.switchOver('kv-2')).rejects.toMatchObject({
    exitCode: 4,
    reasons: ['image-incompatible'],
  });
  await expect(cluster.switchOver('kv-3')).rejects.toMatchObject({
    exitCode: 4,
    reasons: ['image-check-failed'],
  });
  expect(cluster.requests).toEqual([]);
  lacking.add('kv-1');
  expect(await cluster.switchOver('kv-2')).toBe(0);
});

test('a transfer that is not ready is repeated for minutes, and its reason is printed once', async () => {
  const cluster = new SwitchingCluster();
  const { onRequest } = cluster;
  cluster.onRequest = (to) =>
    cluster.now < 200_000 ? { kind: 'again', because: 'a slot is not ready' } : onRequest(to);
  expect(await cluster.switchOver('kv-2')).toBe(0);
  expect(cluster.said.filter((line) => line.includes('a slot is not ready'))).toHaveLength(1);
});

test('no request is repeated while another member has failed', async () => {
  const cluster = new SwitchingCluster();
  const { onRequest } = cluster;
  cluster.onRequest = () => {
    [cluster.faults, cluster.onRequest] = [{ 'kv-3': 'silent' }, onRequest];
    return { kind: 'again', because: 'not ready' };
  };
  await expect(cluster.switchOver('kv-2')).rejects.toMatchObject({
    exitCode: 3,
    reasons: ['member-unhealthy'],
  });
  expect([cluster.leader, cluster.requests]).toEqual(['kv-1', ['kv-2']]);
});

test('no request follows an interrupt', async () => {
  const cluster = new SwitchingCluster();
  cluster.onRequest = () => ({ kind: 'again', because: 'not ready' });
  cluster.onPause = () => cluster.interrupt.abort();
  await expect(cluster.switchOver('kv-2')).rejects.toMatchObject({ name: 'AbortError' });
  expect(cluster.requests).toHaveLength(1);
});

test.each(['unknown', 'refused'] as const)(
  'a transfer that happens despite the outcome %s succeeds',
  async (kind) => {
    const cluster = new SwitchingCluster();
    cluster.onRequest = (to) => {
      cluster.leader = to;
      return { kind, because: 'timeout' };
    };
    expect(await cluster.switchOver('kv-2')).toBe(0);
    expect(cluster.requests).toEqual(['kv-2']);
  },
);

test('a transfer that the members report only after its deadline succeeds', async () => {
  const cluster = new SwitchingCluster();
  cluster.onRequest = () => {
    cluster.leader = null;
    return { kind: 'unknown', because: 'timeout' };
  };
  cluster.onPause = () => void (cluster.leader = cluster.now > 400_000 ? 'kv-2' : null);
  expect(await cluster.switchOver('kv-2')).toBe(0);
});

test.each([
  [{ kind: 'refused', because: 'no' }, 'kv-1', 4, 'call-refused'],
  [{ kind: 'unknown', because: 'timeout' }, 'kv-1', 3, 'deadline-exceeded'],
  [done(), 'kv-1', 3, 'not-converged'],
  [done(), 'kv-3', 3, 'not-converged'],
  [done(), null, 3, 'member-unhealthy'],
] as const)(
  'the command fails unless the members report the candidate: %j, %s',
  async (outcome, leader, exitCode, reason) => {
    const cluster = new SwitchingCluster();
    cluster.onRequest = () => {
      cluster.leader = leader;
      return outcome;
    };
    await expect(cluster.switchOver('kv-2')).rejects.toMatchObject({ exitCode, reasons: [reason] });
    expect(cluster.result).toBeUndefined();
  },
);

test('the command waits for the former leader, and names the new one if that does not return', async () => {
  const cluster = new SwitchingCluster();
  cluster.onRequest = (to) => {
    [cluster.faults, cluster.leader] = [{ [cluster.leader ?? '']: 'silent' }, to];
    return done();
  };
  cluster.onPause = () => {
    if (cluster.now > 60_000) delete cluster.faults['kv-1'];
  };
  expect(await cluster.switchOver('kv-2')).toBe(0);
  expect(cluster.now).toBeGreaterThan(60_000);
  await expect(cluster.switchOver('kv-3')).rejects.toThrow(/kv-3 is the leader[^]*kv-2 is not healthy/);
});

test('a leader that was unhealthy before is not waited for', async () => {
  const cluster = new SwitchingCluster();
  cluster.faults = { 'kv-1': { healthy: false } };
  expect(await cluster.switchOver()).toBe(0);
  expect(cluster.said.join('\n')).toContain('kv-1 was unhealthy before');
});
