import { openBenchCloud, type BenchCloud } from './bench-cloud.js';
import { measureDockerFloor } from './floor.js';
import { median, measureDuration } from './measure.js';
import { LocalCloud } from '../cloud.js';

/** How often each benchmark is repeated. The local cloud and its baseline are measured back to back, so that noise affects them equally. */
const pairs = 5;
/** The number of Describe calls per repetition, for the local cloud and for plain moto each. */
const describes = 40;

interface Row {
  readonly what: string;
  readonly ms: number;
  readonly against?: { readonly what: string; readonly ms: number };
}

async function measurePairs(
  count: number,
  one: () => Promise<number>,
  other: () => Promise<number>,
): Promise<[number, number]> {
  const [left, right]: [number[], number[]] = [[], []];
  for (let pair = 0; pair < count; pair += 1) {
    left.push(await one());
    right.push(await other());
  }
  return [median(left), median(right)];
}

async function measureRepeatedly(count: number, act: () => Promise<number>): Promise<number> {
  const values: number[] = [];
  for (let turn = 0; turn < count; turn += 1) values.push(await act());
  return median(values);
}

async function measureRows(cloud: BenchCloud): Promise<Row[]> {
  const measured: Row[] = [];
  const start = await measureRepeatedly(pairs, async () => {
    let second: LocalCloud | undefined;
    const ms = await measureDuration(async () => (second = await LocalCloud.start({})));
    await second?.[Symbol.asyncDispose]();
    return ms;
  });
  measured.push({ what: 'start of a cloud, base image cached', ms: start });
  const [launch, floor] = await measurePairs(
    pairs,
    () => cloud.launchToBanner(),
    () => measureDockerFloor(),
  );
  measured.push({
    what: 'RunInstances to SSH banner',
    ms: launch,
    against: { what: 'docker run to SSH banner', ms: floor },
  });
  for (const kind of ['instances', 'vpcs'] as const) {
    const side = (of: 'ours' | 'moto') => () =>
      measureRepeatedly(describes, () => measureDuration(() => cloud.describe(kind, of)));
    const [ours, moto] = await measurePairs(pairs, side('ours'), side('moto'));
    const what =
      kind === 'instances' ? 'DescribeInstances, 5 instances (ours)' : 'DescribeVpcs (passes through)';
    measured.push({ what, ms: ours, against: { what: 'bare moto', ms: moto } });
  }
  measured.push({ what: 'attach, to `attached`', ms: await measureRepeatedly(pairs, () => cloud.attach()) });
  measured.push({
    what: 'StopInstances to `stopped`',
    ms: await measureRepeatedly(pairs, () => cloud.stop()),
  });
  measured.push({
    what: 'CreateImage of a stopped machine to `available`',
    ms: await measureRepeatedly(pairs, () => cloud.image()),
  });
  return measured;
}

function line({ what, ms, against }: Row): string {
  const other =
    against === undefined
      ? '|  |  '
      : `| ${against.what}: ${against.ms.toFixed(1)} ms | ${(ms / against.ms).toFixed(2)} `;
  return `| ${what} | ${ms.toFixed(1)} ms ${other}|`;
}

await using cloud = await openBenchCloud();
const table = (await measureRows(cloud)).map(line);
process.stdout.write(`| what | median | against | ratio |\n| --- | --- | --- | --- |\n${table.join('\n')}\n`);
