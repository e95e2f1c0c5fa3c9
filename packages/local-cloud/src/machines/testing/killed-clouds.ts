import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect } from 'vitest';
import { cleanup } from '../cleanup.js';
import { leavings, nothing } from './leavings.js';

/** How many clouds are killed before each cleanup. A host's inotify limit (128 by default) allows only about twenty containers at once. */
const batch = 5;

/**
 * The latest step at which a test cloud is killed. It creates resources in a loop of twelve steps, so some kills fall into the second
 * iteration.
 */
const latestStep = 16;

/**
 * The approximate duration of one resource-creating step on an idle host (ms). Kills are delayed by up to this long, to hit different
 * points in a step.
 */
const stepMs = 300;

/**
 * Starts clouds, kills each with SIGKILL at a different point, cleans up and asserts that nothing is left. Returns the number of resources
 * of each kind that were found before cleanup.
 */
export async function killClouds(kills: number): Promise<ReadonlyMap<string, number>> {
  const directory = await mkdtemp(join(tmpdir(), 'local-cloud-killed-'));
  const registryDir = join(directory, 'registry');
  const all = Array.from({ length: kills }, (_, index) => `killed-${process.pid}-${index}`);
  const left = new Map<string, number>();
  try {
    for (let first = 0; first < kills; first += batch) {
      const cloudIds = all.slice(first, first + batch);
      for (const [offset, cloudId] of cloudIds.entries())
        await startAndKill(cloudId, first + offset, directory);
      for (const [kind, found] of Object.entries(await leavings(cloudIds, directory))) {
        left.set(kind, (left.get(kind) ?? 0) + found.length);
      }
      const cleaned = await cleanup({ registryDir });
      expect(cleaned.filter(({ kind }) => kind !== 'removed')).toEqual([]);
      expect(await leavings(cloudIds, directory)).toEqual(nothing);
    }
  } finally {
    // Always clean up, because the leftovers of a failed run would break the next one.
    await cleanup({ registryDir });
  }
  expect(await readdir(join(registryDir, 'clouds'))).toEqual([]);
  expect(await readdir(join(registryDir, 'minors'))).toEqual([]);
  expect((await readdir(directory)).filter((name) => name !== 'registry')).toEqual([]);
  await rm(directory, { recursive: true });
  return left;
}

/** Starts one cloud and kills it. The golden ratio spreads the kill points evenly and deterministically. */
async function startAndKill(cloudId: string, index: number, directory: string): Promise<void> {
  const step = Math.floor(((index * 0.618) % 1) * latestStep);
  const script = fileURLToPath(new URL('./cloud-to-kill.ts', import.meta.url));
  const args = ['--import', 'tsx', script, cloudId, String(120 + index), directory];
  const child = execa('node', args, { reject: false });
  await new Promise<void>((resolve) => {
    let begun = 0;
    child.stdout.on('data', (chunk: Buffer) => {
      begun += chunk.toString().split('\n').length - 1;
      if (begun > step) resolve();
    });
    // If the cloud exits by itself, its stderr fails the assertion below.
    child.nodeChildProcess.once('exit', () => resolve());
  });
  await sleep(((index * 0.382) % 1) * stepMs);
  child.kill('SIGKILL');
  expect((await child).stderr).toBe('');
}
