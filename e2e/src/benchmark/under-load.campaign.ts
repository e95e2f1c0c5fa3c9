import { DeleteSnapshotCommand, DescribeSnapshotsCommand } from '@aws-sdk/client-ec2';
import { imageStore, Laboratory } from '@moult/laboratory';
import type { Entry } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { loadService } from '../own-cluster/load-service.js';
import { defineSmallCluster } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { TimedWriter } from '../own-cluster/timed-writer.js';
import { sizeForHeavyLoad, startHeavyLoad } from '../test-support/heavy-load.js';
import { formatPairs, type Pair } from './pairs.js';
import { turnLines, turnOf } from './turn.js';

/** Each change of the instance type replaces every node. */
const instanceTypes = ['t3.small', 't3.medium', 't3.large', 't3.xlarge'];

const pairCount = instanceTypes.length - 1;

/** The durations of one upgrade (ms). */
interface UpgradeTimes {
  readonly wholeMs: number;
  /** From the decision to stop the canary until it has passed its bake time. */
  readonly canaryMs: number;
}

function print(...lines: readonly string[]): void {
  process.stdout.write(`${lines.join('\n')}\n`);
}

/** Applies the pending change while a client writes, and expects new instances that have every acknowledged write. */
async function timeUpgrade(lab: Laboratory, team: TeamFolder, environment: string): Promise<UpgradeTimes> {
  const before = await lab.instances(environment);
  await using opened = await lab.openForObservation(environment);
  await using writer = new TimedWriter(lab.service, opened.reach);
  const from = performance.now();
  await team.moult(`apply ${environment} --yes`);
  const wholeMs = performance.now() - from;
  await writer.stop();
  expect((await lab.instances(environment)).filter((id) => !before.includes(id))).toHaveLength(3);
  expect(writer.count).toBeGreaterThan(50);
  // The followers may still be applying the load's last writes.
  await expect.poll(() => writer.listMissing(), { timeout: 60_000, interval: 1_000 }).toEqual([]);

  const journal = (await team.moult(`journal ${environment} --json`)).split('\n');
  const entries = journal.filter((line) => line.startsWith('{')).map((line) => JSON.parse(line) as Entry);
  const { nodes } = opened.reach;
  const turns = nodes
    .flatMap((node) => turnOf(entries, node) ?? [])
    .sort((one, other) => one.from - other.from);
  print(`${environment}: ${wholeMs.toFixed(0)} ms`, ...nodes.flatMap((node) => turnLines(entries, node)));
  const [canary] = turns;
  if (canary === undefined) throw new Error('the journal shows no canary');
  await deleteVolumeSnapshots(lab, environment);
  return { wholeMs, canaryMs: canary.to - canary.from };
}

/** Frees the host's disk, on which each snapshot is a copy. */
async function deleteVolumeSnapshots(lab: Laboratory, environment: string): Promise<void> {
  const { ec2 } = lab.clients;
  const Filters = [{ Name: 'volume-id', Values: Object.values(await lab.volumes(environment)) }];
  const { Snapshots = [] } = await ec2.send(new DescribeSnapshotsCommand({ Filters }));
  for (const { SnapshotId } of Snapshots) await ec2.send(new DeleteSnapshotCommand({ SnapshotId }));
}

// The load runs on `dev` throughout, so the idle cluster `staging` competes with the same load for the host.
test.each(['postgres', 'etcd'])(
  'every node of %s is replaced three times in a row under heavy load, and no acknowledged write is lost',
  async (name) => {
    await using team = await TeamFolder.withCheckout();
    await using lab = await Laboratory.open(await loadService(name), 3, [], { imageStore });
    await defineSmallCluster(team, lab, await sizeForHeavyLoad(lab), ['staging']);
    await team.edit('"volume"', `"instanceType":"${instanceTypes[0] ?? ''}","volume"`);
    for (const environment of ['dev', 'staging']) await team.moult(`apply ${environment} --yes`);

    const pairs: Pair[] = [];
    await using load = await startHeavyLoad(lab);
    for (let pair = 0; pair < pairCount; pair += 1) {
      await team.edit(instanceTypes[pair] ?? '', instanceTypes[pair + 1] ?? '');
      const loaded = await timeUpgrade(lab, team, 'dev');
      const idle = await timeUpgrade(lab, team, 'staging');
      pairs.push(
        { work: 'canary', ms: loaded.canaryMs, baselineMs: idle.canaryMs },
        { work: 'whole upgrade', ms: loaded.wholeMs, baselineMs: idle.wholeMs },
      );
    }
    const { reachedPerSecond, aimPerSecond, unit } = load.stop();
    print(`${name}, ${String(reachedPerSecond)} ${unit} a second`, ...formatPairs(pairs));
    expect(reachedPerSecond).toBeGreaterThanOrEqual(aimPerSecond / 2);
  },
  3_600_000,
);
