import { setTimeout as sleep } from 'node:timers/promises';
import { imageStore, Laboratory } from '@moult/laboratory';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { sizeForHeavyLoad, startHeavyLoad } from '../test-support/heavy-load.js';
import { AdvisedCluster } from './advised-cluster.js';
import { loadService } from './load-service.js';
import { createSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';
import { TimedWriter } from './timed-writer.js';

// The timeout of each test (ms). The tests of a service share one cluster, and run in order.
const timeout = 1_200_000;

const services = [
  { name: 'postgres', hasFence: true, failsOver: true },
  { name: 'mongodb', hasFence: true, failsOver: true },
  { name: 'etcd', hasFence: false, failsOver: true },
  { name: 'cassandra', hasFence: false, failsOver: true },
  { name: 'consul', hasFence: false, failsOver: false },
];

const polling = { timeout: 60_000, interval: 500 };

function report({ service }: AdvisedCluster, result: string): void {
  process.stdout.write(`result: ${service.name}: ${result}\n`);
}

function readWatchLog({ lab }: AdvisedCluster, node: string): Promise<string> {
  return lab.root(node, 'journalctl -q -o short-iso -u moult-volume-watch');
}

/** Prints the events of a failover from every member's log, because the cluster is gone when a failure is examined. */
async function reportFailover(cluster: AdvisedCluster): Promise<void> {
  const routine =
    'no action|Lock owner|in progress|accepting conn|Consistent rec|read-only|STATEMENT|not a PostgreSQL backend|could not (connect|receive data from client)|waiting for WAL|^ ';
  const script = `journalctl -q -u postgres -o cat --since -8min | grep -Ev '${routine}' | cut -c 1-240 | uniq -f 3 | tail -n 150`;
  for (const { name } of (await cluster.lab.describe()).nodes)
    report(cluster, `the log of ${name}:\n${await cluster.lab.root(name, script)}`);
}

/** Freezes the volumes of these nodes for `seconds`, and runs `work` once they all report the stall. */
async function freezeDuring(
  { lab }: AdvisedCluster,
  nodes: readonly string[],
  seconds: number,
  work: () => Promise<void>,
): Promise<void> {
  const volumes = await lab.volumes();
  const { machineFaults } = lab.cloud;
  try {
    for (const name of nodes)
      await machineFaults.inject({ kind: 'volume-frozen', name, volumeId: volumes[name] ?? '' });
    const frozen = sleep(seconds * 1_000);
    for (const node of nodes)
      await expect.poll(() => lab.root(node, 'ls /run/moult-volume'), polling).toContain('stalled');
    // A wrong diagnosis fails the test, but does not end the measurement.
    await expect.soft(work()).resolves.toBeUndefined();
    await frozen;
  } finally {
    for (const name of nodes) await machineFaults.heal(name);
  }
}

/**
 * Writes during `work`, and expects that writes succeed after it. The heavy load ends only then: on two cores, a member replays it hardly
 * faster than it is written. Then expects that the cluster recovers by itself, and that every member has every acknowledged write.
 */
async function writeDuring(cluster: AdvisedCluster, work: (writer: TimedWriter) => Promise<void>) {
  // The fence is judged under heavy load. The other services are only measured.
  const hasFence = services.some((one) => one.name === cluster.service.name && one.hasFence);
  await using load = hasFence ? await startHeavyLoad(cluster.lab) : null;
  await using opened = await cluster.lab.openForObservation();
  await using writer = new TimedWriter(cluster.service, opened.reach);
  await expect.poll(() => writer.count, polling).toBeGreaterThan(10);
  await work(writer);
  const thawedAt = Date.now();
  const { count } = writer;
  await expect.poll(() => writer.count, polling).toBeGreaterThan(count + 10);
  report(cluster, `load: ${JSON.stringify(load?.stop())}`);
  await cluster.expectHealthy();
  report(cluster, `healthy ${String((Date.now() - thawedAt) / 1_000)} s after the thaw`);
  await writer.stop();
  await expect.poll(() => writer.listMissing(), polling).toEqual([]);
  report(cluster, `every member has the ${String(writer.count)} acknowledged writes`);
}

/** Expects that `status` blames only the stalled node, and that the command which it advises works. */
async function expectDiagnosis(cluster: AdvisedCluster, stalled: string): Promise<void> {
  const { nodes, said, next } = await cluster.readStatus();
  expect(said).toContain(`${stalled} is unhealthy: its data volume has stalled`);
  const kinds = nodes.flatMap(({ problems }) => problems.map(({ kind }) => kind));
  // The others may be electing a leader.
  expect(kinds.filter((kind) => kind !== 'no-quorum')).toEqual(['volume-stalled']);
  expect(await cluster.team.moult(next)).toContain('the data volume has stalled');
}

describe.each(services)('$name', { timeout }, ({ name, hasFence, failsOver }) => {
  let cluster: AdvisedCluster;
  const cleanUp: AsyncDisposable[] = [];

  beforeAll(async () => {
    const service = await loadService(name);
    const team = await TeamFolder.withCheckout();
    cleanUp.push(team);
    const lab = await Laboratory.open(service, 3, [], { imageStore });
    cleanUp.push(lab);
    const sized = hasFence ? await sizeForHeavyLoad(lab) : { name };
    await createSmallCluster(team, lab, sized);
    cluster = new AdvisedCluster(service, lab, team);
  }, timeout);
  afterAll(async () => {
    for (const one of cleanUp.toReversed()) await one[Symbol.asyncDispose]();
  }, timeout);

  // This test comes first, because a member that was fenced recently would also prevent a fence.
  if (hasFence)
    test('with all volumes frozen, no member is fenced, and the cluster recovers after the thaw', async () => {
      const nodes = await cluster.listNodes();
      await writeDuring(cluster, () =>
        freezeDuring(cluster, nodes, 120, async () => {
          expect((await cluster.awaitCause(nodes, 'volume-stalled', /has stalled/)).next).toMatch(/^logs /);
          expect(await cluster.paste('switchover dev --yes', 4)).toContain('has stalled');
        }),
      );
      const logs = (await Promise.all(nodes.map((node) => readWatchLog(cluster, node)))).join('\n');
      report(cluster, logs);
      expect(logs).toContain('fence: blocked');
      expect(logs).not.toContain('fence: fenced');
    });

  if (name === 'postgres')
    test("with a synchronous standby's volume frozen, writes resume within 90 s", async () => {
      const [, standby = ''] = await cluster.listNodes();
      await writeDuring(cluster, async (writer) => {
        const frozenAt = Date.now();
        await freezeDuring(cluster, [standby], 100, () => Promise.resolve());
        const pause = writer.findLongestPause(frozenAt);
        report(cluster, `a stalled standby paused writes for ${String(pause)} s`);
        expect(pause).toBeLessThan(90);
      });
    });

  const outcome = failsOver ? 'writes resume within 90 s' : 'writes wait for the thaw';
  test(`with the leader's volume frozen, ${outcome}, and the member returns`, async () => {
    const [leader = ''] = await cluster.listNodes();
    if (name === 'postgres') onTestFinished(() => reportFailover(cluster), timeout);
    await writeDuring(cluster, async (writer) => {
      const frozenAt = Date.now();
      await freezeDuring(cluster, [leader], hasFence ? 180 : 100, async () => {
        const switchover = cluster.paste('switchover dev --yes', hasFence ? 0 : 4);
        const [said] = await Promise.all([switchover, expectDiagnosis(cluster, leader)]);
        const refusal = name === 'cassandra' ? 'has no leader' : 'has stalled';
        expect(said).toContain(hasFence ? `has taken over from ${leader}` : refusal);
        await expectDiagnosis(cluster, leader);
      }).finally(async () => report(cluster, await readWatchLog(cluster, leader)));
      const pause = writer.findLongestPause(frozenAt);
      report(cluster, `writes paused for ${String(pause)} s`);
      expect(pause < 90).toBe(failsOver);
    });
    expect((await readWatchLog(cluster, leader)).includes('the fence is lifted')).toBe(hasFence);
  });
});
