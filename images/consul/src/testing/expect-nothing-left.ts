import { bake, type Testbed } from '@moult/guest-files/internal/testbed';
import { loadDefinition, prune } from '@moult/image-builder';
import { changeStatus, findMarked } from '@moult/image-builder/internal';
import { expect } from 'vitest';
import { killedBuild, type KillPoint } from './killed-build.js';
import { inventory } from './nothing-left.js';

/** Polls, because Describe calls are eventually consistent. Two seconds is eight times the simulated lag. */
const settled = { timeout: 2000, interval: 100 };

/**
 * Kills a build at a point, builds again, and expects no leftover resources. If the first build had already published its image, the second
 * must reuse that image.
 */
export async function expectNothingLeft(testbed: Testbed, folder: string, at: KillPoint): Promise<void> {
  const before = await inventory(testbed.ec2);
  const killed = await killedBuild(testbed, folder, at);
  expect(killed.signal).toBe('SIGKILL');
  expect(killed.steps).toContain(at.step);
  const { published } = at;
  const next = await bake(testbed, await loadDefinition(folder), { mode: published ? 'publish' : 'test' });
  expect(next.outcome).toBe(published ? 'found' : 'tested');
  await testbed.cloud.idle();
  await expect.poll(() => findMarked(testbed.ec2), settled).toEqual([]);
  if (published) {
    await expect.poll(async () => (await inventory(testbed.ec2))['images'], settled).toContain(next.imageId);
    await changeStatus(testbed.ec2, next.imageId, 'revoked');
    await expect
      .poll(async () => {
        const { images } = await prune(testbed.ec2, { keep: 1, dryRun: false });
        return images.some(({ image, verdict }) => image.imageId === next.imageId && verdict === 'remove');
      }, settled)
      .toBe(true);
  }
  await expect.poll(() => inventory(testbed.ec2), settled).toEqual(before);
}
