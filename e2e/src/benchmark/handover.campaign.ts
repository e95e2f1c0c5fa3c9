import { setTimeout as sleep } from 'node:timers/promises';
import { poll } from '@moult/aws/internal';
import { findPostgresPrimary, imageStore, Laboratory } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { loadService } from '../own-cluster/load-service.js';
import { createSmallCluster } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { TimedWriter } from '../own-cluster/timed-writer.js';
import { sizeForHeavyLoad, startHeavyLoad } from '../test-support/heavy-load.js';
import { formatPairs, type Pair } from './pairs.js';

/** The interval between writes through each member (ms), which is the precision of a pause. */
const writeEveryMs = 100;

/** Clients write for this long (ms) after a handover, because commits wait until a standby follows the new primary. */
const afterMs = 5_000;

const pairCount = 3;

test('`moult switchover` and `patronictl switchover` take turns under heavy load, and lose no write', async () => {
  await using team = await TeamFolder.withCheckout();
  await using lab = await Laboratory.open(await loadService('postgres'), 3, [], { imageStore });
  await createSmallCluster(team, lab, await sizeForHeavyLoad(lab));
  await using _load = await startHeavyLoad(lab);
  const measureBaseline = (): Promise<number> =>
    measurePause(lab, (node) => runPatronictl(lab, `switchover --force --candidate ${node}`));
  // A handover takes a checkpoint, which helps the next one. So every measured handover follows another.
  await measureBaseline();
  const pairs: Pair[] = [];
  while (pairs.length < pairCount) {
    const ms = await measurePause(lab, (node) => team.moult(`switchover dev ${node} --yes`));
    pairs.push({ work: 'write pause of a handover', ms, baselineMs: await measureBaseline() });
  }
  process.stdout.write(`${JSON.stringify(pairs)}\n${formatPairs(pairs).join('\n')}\n`);
}, 1_200_000);

async function measurePause(lab: Laboratory, handOver: (node: string) => Promise<unknown>): Promise<number> {
  const successor = await awaitSuccessor(lab);
  await using opened = await lab.openForObservation();
  await using writer = new TimedWriter(lab.service, opened.reach, writeEveryMs);
  await expect.poll(() => writer.count, { timeout: 60_000 }).toBeGreaterThan(5);
  const from = Date.now();
  await handOver(successor);
  await awaitSuccessor(lab);
  await sleep(afterMs);
  const seconds = writer.findLongestPause(from);
  await writer.stop();
  // `patronictl` exits with 0 even if it is refused.
  expect(await findPostgresPrimary(lab)).toBe(successor);
  await expect.poll(() => writer.listMissing(), { timeout: 60_000, interval: 1_000 }).toEqual([]);
  return seconds * 1_000;
}

/** Waits until both standbys are streaming, and returns a synchronous one, because Patroni promotes no other. */
function awaitSuccessor(lab: Laboratory): Promise<string> {
  return poll<string>(
    async () => {
      const list = await runPatronictl(lab, 'list --format tsv');
      const streaming = list.split('\n').filter((row) => row.includes('\tstreaming\t'));
      const successor = streaming.find((row) => /\t(Sync|Quorum) Standby\t/.test(row))?.split('\t')[1];
      return streaming.length === 2 && successor !== undefined
        ? { kind: 'done', value: successor }
        : { kind: 'not-yet', because: list };
    },
    { what: 'a synchronous standby', everyMs: 2_000, deadlineMs: 120_000 },
  );
}

function runPatronictl(lab: Laboratory, line: string): Promise<string> {
  return lab.root('postgres-1', `runuser -u postgres -- patronictl -c /run/postgres/patroni.json ${line}`);
}
