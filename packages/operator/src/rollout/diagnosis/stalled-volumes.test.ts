import type { VolumeStall } from '@moult/rolling-upgrade/internal';
import { describe, expect, test, vi } from 'vitest';
import { createCluster, problem } from '../../testing/troubled-cluster.js';

/** A cluster whose leader answers from memory, while its volume has stalled. */
function stallLeader(fence?: VolumeStall['fence']) {
  const cluster = createCluster();
  const { service } = cluster.operator.scenario.world;
  const leader = service.leader ?? '';
  const [follower = '', other = ''] = ['kv-1', 'kv-2', 'kv-3'].filter((node) => node !== leader);
  cluster.stalls[leader] = { seconds: 14, ...(fence && { fence }) };
  return { ...cluster, service, leader, follower, other };
}

describe('status', () => {
  test('names the stalled leader, and not the followers that wait for it', async () => {
    const { operator, running, leader, follower, other } = stallLeader({ kind: 'due' });
    running[follower] = running[other] = [problem('catching-up')];
    const { said, next, status } = await operator.run('status');
    expect(said).toContain(
      `${leader} is unhealthy: its data volume has stalled for 14 s, and it will be fenced`,
    );
    expect(status?.nodes.filter(({ isHealthy }) => !isHealthy)).toMatchObject([
      { node: leader, problems: [{ kind: 'volume-stalled' }] },
    ]);
    expect(next).toBe(`logs ${leader} --since 15m`);
  });

  test("keeps a follower's other problems, and its lag behind a leader that works", async () => {
    const { operator, running, stalls, leader, follower, other } = stallLeader();
    running[follower] = [problem('catching-up'), problem('blocked')];
    expect((await operator.run('status')).said).toContain(`${follower} is unhealthy`);
    running[follower] = [problem('catching-up')];
    Object.assign(stalls, { [leader]: undefined, [other]: { seconds: 14 } });
    expect((await operator.run('status')).said).toContain(`${follower} is unhealthy`);
  });
});

describe('switchover', () => {
  test.each<VolumeStall['fence']>([undefined, { kind: 'blocked', because: 'a peer is down' }])(
    'is refused at once if no failover is under way: %j',
    async (fence) => {
      const { operator, service, leader } = stallLeader(fence);
      const { exitCode, said } = await operator.run('switchover');
      expect([exitCode, service.leader]).toEqual([4, leader]);
      expect(said).toContain(`${leader} is not healthy: its data volume has stalled`);
      expect(said.includes('a peer is down')).toBe(fence !== undefined);
    },
  );

  test.each([
    ['any', 0],
    ['the elected', 0],
    ['another', 3],
  ] as const)('waits for the failover, when it is asked for %s node', async (wanted, expected) => {
    const { operator, service, leader, follower, other } = stallLeader({ kind: 'due' });
    const { time } = operator.scenario.world;
    const electedAt = time.now + 40_000;
    vi.spyOn(service, 'leader', 'get').mockImplementation(() => (time.now < electedAt ? leader : follower));
    const node = { any: '', 'the elected': follower, another: other }[wanted];
    const { exitCode, result } = await operator.run(`switchover ${node}`.trim());
    expect(exitCode).toBe(expected);
    expect(result).toEqual(expected === 0 ? { previousLeader: leader, leader: follower } : undefined);
  });

  test.each<[string, VolumeStall | undefined, string]>([
    ['ends', undefined, 'switching over from'],
    [
      'can no longer be fenced',
      { seconds: 20, fence: { kind: 'blocked', because: 'a peer is down' } },
      'a peer is down',
    ],
  ])('stops waiting for a failover if the stall %s', async (_, later, text) => {
    const { operator, stalls, leader } = stallLeader({ kind: 'due' });
    const { time } = operator.scenario.world;
    const began = time.now;
    time.in(10_000, () => Object.assign(stalls, { [leader]: later }));
    expect((await operator.run('switchover')).said).toContain(text);
    expect(time.now - began).toBeLessThan(60_000);
  });

  test('fails if no member takes over', async () => {
    const { operator } = stallLeader({ kind: 'fenced' });
    expect(await operator.run('switchover')).toMatchObject({ exitCode: 3, reasons: ['deadline-exceeded'] });
  });

  test('does not report an earlier failover as its own', async () => {
    const { operator, stalls, leader, follower } = stallLeader();
    Object.assign(stalls, { [leader]: undefined, [follower]: { seconds: 90, fence: { kind: 'fenced' } } });
    expect(await operator.run('switchover')).toMatchObject({ exitCode: 4, reasons: ['member-unhealthy'] });
  });
});
