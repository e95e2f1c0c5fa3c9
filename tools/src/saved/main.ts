import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cases } from './cases.js';

/** The median of this many runs is reported. */
const runs = 5;

/**
 * Node.js settings for measuring memory use: a 1 MiB young generation and immediate release of freed memory, because memory held in reserve
 * would hide allocations. Single-threaded GC keeps the peak independent of the host's load.
 */
const frugal = {
  flags: ['--expose-gc', '--max-semi-space-size=1', '--single-threaded-gc'],
  env: { MALLOC_MMAP_THRESHOLD_: '65536', MALLOC_TRIM_THRESHOLD_: '65536' },
};

/** The `gc` function that `--expose-gc` provides. It is cast because the Node.js types have an older signature. */
const collect = globalThis.gc as unknown as (how: object) => void;

const run = promisify(execFile);
const [, file = '', what, index, input = ''] = process.argv;

if (what === undefined) await measureAll();
else {
  const act = await cases[Number(index)]?.prepare(readFileSync(input, 'utf8'));
  if (act === undefined) throw new Error(`there is no case ${String(index)}`);
  process.stdout.write(String(what === 'memory' ? await peakOf(act) : await timeOf(act)));
}

async function measureAll(): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-bench-'));
  // Point TMPDIR at the benchmark's folder, so that the temporary folders that image definitions create are removed with it.
  process.env['TMPDIR'] = folder;
  console.log(
    `processor time: median of ${runs} runs; memory: the most that one takes; node ${process.version}\n`,
  );
  console.log('| what | processor time | ten times as long | memory | ten times as long |');
  console.log('| --- | --- | --- | --- | --- |');
  for (const [at, { name, write }] of cases.entries()) {
    const cells = [];
    for (const times of [1, 10]) {
      const path = join(folder, `${String(at)}-${String(times)}`);
      await writeFile(path, await write(times));
      const [ms, mib] = [await measured('time', at, path), await measured('memory', at, path)];
      cells.push({ ms: `${ms.toFixed(1)} ms`, mib: `${mib.toFixed(1)} MiB` });
    }
    console.log(`| ${[name, ...cells.map(({ ms }) => ms), ...cells.map(({ mib }) => mib)].join(' | ')} |`);
  }
  await rm(folder, { recursive: true });
}

/** Measures a case in its own process, so that it cannot reuse memory from the previous one. */
async function measured(kind: 'time' | 'memory', at: number, path: string): Promise<number> {
  const { flags, env } = kind === 'memory' ? frugal : { flags: [], env: {} };
  const args = [...process.execArgv, ...flags, file, kind, String(at), path];
  return Number((await run(process.execPath, args, { env: { ...process.env, ...env } })).stdout);
}

/** The median CPU time (ms), which does not depend on the host's load. The first run compiles the code, and is excluded. */
async function timeOf(act: () => unknown): Promise<number> {
  const took: number[] = [];
  for (let at = 0; at <= runs; at += 1) {
    const from = process.cpuUsage();
    await act();
    const { user, system } = process.cpuUsage(from);
    if (at > 0) took.push((user + system) / 1000);
  }
  return took.sort((a, b) => a - b)[Math.floor(runs / 2)] ?? Number.NaN;
}

/** The increase of peak resident memory (MiB). Linux tracks the peak, and resets it through clear_refs (proc(5)). */
async function peakOf(act: () => unknown): Promise<number> {
  collect({ type: 'major', flavor: 'last-resort' });
  const filled = fillReserve();
  const before = fresh();
  await act();
  const peak = highest() - before;
  // Keep `filled` alive until here, or the measured code would reuse its memory.
  return filled.length === 0 ? Number.NaN : peak;
}

/** Allocates objects until the heap has to grow, so that the measured code cannot use free space left over from the imports. */
function fillReserve(): readonly unknown[] {
  const before = fresh();
  const filled: unknown[] = [];
  while (highest() - before < 2) filled.push(Array.from({ length: 1_000 }, (_, at) => ({ at })));
  return filled;
}

function fresh(): number {
  writeFileSync('/proc/self/clear_refs', '5');
  return highest();
}

function highest(): number {
  const [, kib] = /^VmHWM:\s+(\d+) kB$/m.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
  return Number(kib) / 1024;
}
