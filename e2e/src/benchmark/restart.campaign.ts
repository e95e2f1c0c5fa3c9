import { setTimeout as sleep } from 'node:timers/promises';
import { poll } from '@moult/aws/internal';
import { imageStore, Laboratory } from '@moult/laboratory';
import { type QuorumProbe, requireCapability } from '@moult/service';
import { test } from 'vitest';
import { loadService } from '../own-cluster/load-service.js';
import { createSmallCluster } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { findLongestPause } from '../own-cluster/timed-writer.js';
import { sizeForHeavyLoad, startHeavyLoad } from '../test-support/heavy-load.js';
import { formatPairs, type Pair } from './pairs.js';

/** The interval between queries of the member (ms), which is the precision of its time out. */
const queryEveryMs = 50;

/** A member counts as back once it has answered for this long (ms). */
const settleMs = 10_000;

const pairCount = 3;

test.each([
  ['etcd', 'idle'],
  ['etcd', 'loaded'],
  ['postgres', 'idle'],
  ['postgres', 'loaded'],
])(
  '%s, %s: `moult restart` and `systemctl restart` take turns on a follower',
  async (name, load) => {
    await using team = await TeamFolder.withCheckout();
    await using lab = await Laboratory.open(await loadService(name), 3, [], { imageStore });
    await createSmallCluster(team, lab, await sizeForHeavyLoad(lab));
    await using opened = await lab.openForObservation();
    const { quorumProbe } = await requireCapability(lab.service, 'workload')();
    const probes = opened.reach.nodes.map((node) => quorumProbe(node, opened.reach));
    await using _load = load === 'loaded' ? await startHeavyLoad(lab) : null;
    const measure = (restart: (node: string) => Promise<unknown>) => measureTimeOut(probes, restart);
    const pairs: Pair[] = [];
    while (pairs.length < pairCount) {
      const ms = await measure((node) => team.moult(`restart dev ${node} --yes`));
      const baselineMs = await measure((node) => lab.root(node, `systemctl restart ${name}`));
      pairs.push({ work: `${name}, ${load}`, ms, baselineMs });
      process.stdout.write(`${JSON.stringify(pairs.at(-1))}\n`);
    }
    process.stdout.write(`${formatPairs(pairs).join('\n')}\n`);
  },
  1_800_000,
);

/** Restarts a follower, and returns the longest time (ms) in which it did not report itself as a voter with a leader. */
async function measureTimeOut(
  probes: readonly QuorumProbe[],
  restart: (node: string) => Promise<unknown>,
): Promise<number> {
  const follower = await awaitFollower(probes);
  const [answered, from, stopping] = [[] as number[], Date.now(), new AbortController()];
  const querying = (async () => {
    while (!stopping.signal.aborted) {
      if ((await readLeader(follower)) !== null) answered.push(Date.now());
      await sleep(queryEveryMs);
    }
  })();
  try {
    await restart(follower.node);
    await awaitFollower([follower]);
    await sleep(settleMs);
  } finally {
    stopping.abort();
    await querying;
  }
  return findLongestPause(answered, from, Date.now()) * 1_000;
}

async function readLeader(probe: QuorumProbe): Promise<string | null> {
  const said = await probe.look(AbortSignal.timeout(5_000));
  return said.kind === 'ok' && said.result.role === 'voter' ? (said.result.leader ?? null) : null;
}

/** Waits until one of these members follows a leader. */
function awaitFollower(probes: readonly QuorumProbe[]): Promise<QuorumProbe> {
  return poll<QuorumProbe>(
    async () => {
      const leaders = await Promise.all(probes.map(readLeader));
      const value = probes.findLast(({ node }, at) => ![node, null].includes(leaders[at] ?? null));
      return value === undefined ? { kind: 'not-yet', because: leaders.join() } : { kind: 'done', value };
    },
    { what: 'a follower', everyMs: 500, deadlineMs: 120_000 },
  );
}
