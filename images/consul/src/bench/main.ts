// Benchmarks the build of image `v2` with Moult and with Packer on a new local cloud, and prints the medians of several rounds.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startTestbed } from '@moult/guest-files/internal/testbed';
import { loadDefinition } from '@moult/image-builder';
import type { BuildResult } from '@moult/image-builder/internal';
import { command, installedMoult } from '../testing/command-line.js';
import { writePackerFolder, requirePacker } from './packer.js';

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '3' } } });
const rounds = Number(values.rounds);
const folder = join(import.meta.dirname, '../../v2');

interface Measured {
  readonly seconds: number;
  /** The duration of each step in seconds, in order. */
  readonly steps: ReadonlyMap<string, number>;
  readonly result: BuildResult;
}

await requirePacker();
await using testbed = await startTestbed();

async function measureBuild(...flags: readonly string[]): Promise<Measured> {
  const began = performance.now();
  const args = ['build', folder, '--json', '--subnet', testbed.subnetId, ...flags];
  const end = await command(testbed, [...installedMoult, 'image', ...args]);
  const seconds = (performance.now() - began) / 1000;
  if (end.code !== 0) throw new Error(end.stderr);
  const result = JSON.parse(end.stdout) as BuildResult;
  return { seconds, result, steps: new Map(result.steps.map(({ step, ms }) => [step, ms / 1000])) };
}

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}

const [built, unchanged]: [Measured[], Measured[]] = [[], []];
const [packer, packerAsking]: [number[], number[]] = [[], []];
for (let round = 0; round < rounds; round += 1) {
  const one = await measureBuild('--force');
  built.push(one);
  unchanged.push(await measureBuild());
  await using template = await writePackerFolder(await loadDefinition(folder), one.result, {
    place: { endpoint: testbed.cloud.endpoint, region: testbed.cloud.region, subnetId: testbed.subnetId },
    environment: { ...process.env, ...testbed.cloud.env },
    cacheDir: join(testbed.cacheDir, 'moult/sources'),
  });
  packerAsking.push(await template.build(1));
  packer.push(await template.build());
}

const row = (what: string, seconds: number): void =>
  console.log(`| ${what.padEnd(48)} | ${`${seconds.toFixed(1)} s`.padStart(7)} |`);
console.log(`| ${'what'.padEnd(48)} | median  |\n| ${'-'.repeat(48)} | ------- |`);
row('Moult: build, boot and test, sources in the cache', median(built.map(({ seconds }) => seconds)));
for (const step of built[0]?.steps.keys() ?? []) {
  row(`… ${step}`, median(built.map(({ steps }) => steps.get(step) ?? 0)));
}
row('Packer: build', median(packer));
row('Packer: build, asking EC2 every second', median(packerAsking));
row('Moult: the same again, unchanged', median(unchanged.map(({ seconds }) => seconds)));
