import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import { ensureBaseImage } from '../machines/base-image.js';
import { openEngine, type Engine } from '../machines/engine.js';
import { listLoopDevices } from '../machines/loop.js';
import { label } from '../machines/names.js';
import { defaultRegistryDir, listRegisteredClouds } from '../machines/registry.js';
import { leavings, nothing } from '../machines/testing/leavings.js';
import { tryDevices } from './try-devices.js';

const { tag } = await ensureBaseImage(openEngine(), {
  suite: 'bookworm',
  kind: 'plain',
  cloudId: `t${process.pid}`,
  tell: () => undefined,
  signal: undefined,
});

/** Returns the real engine, with another function for creating containers. */
function interceptCreation(
  createContainer: (options: Docker.ContainerCreateOptions) => Promise<Docker.Container>,
): Engine {
  return Object.assign(openEngine(), { createContainer });
}

test('the trial changes the CPU shares of a running container before it attaches a file, and leaves nothing behind', async () => {
  let cloudId = '';
  const listAttached = async () => (await listLoopDevices()).filter(({ file }) => file.includes(cloudId));
  const updates: unknown[] = [];
  const engine = interceptCreation(async (options) => {
    cloudId = options.Labels?.[label.cloud] ?? '';
    const container = await openEngine().createContainer(options);
    const update = async (change: object): Promise<void> => {
      const { State } = await container.inspect();
      updates.push({ change, running: State.Running, attached: await listAttached() });
      await container.update(change);
    };
    return Object.assign(openEngine().getContainer(container.id), { update });
  });
  expect(await tryDevices(engine, tag)).toEqual({ filter: { kind: 'works' } });
  expect(updates).toEqual([{ change: { CpuShares: 1024 }, running: true, attached: [] }]);
  const directory = join(tmpdir(), `local-cloud-${cloudId}`);
  await expect.poll(() => leavings([cloudId], directory)).toEqual(nothing);
  expect(existsSync(directory)).toBe(false);
  expect(await listRegisteredClouds(defaultRegistryDir)).not.toContainEqual(
    expect.objectContaining({ cloudId }),
  );
});

test.each([
  ['denies-all', { DeviceCgroupRules: [] }],
  ['denies-nothing', { DeviceCgroupRules: ['b 7:* rwm'] }],
  ['container-fails', { Memory: 1 }],
])('the trial reports %s for a container with %j', async (kind, settings) => {
  const engine = interceptCreation((options) =>
    openEngine().createContainer({ ...options, HostConfig: { ...options.HostConfig, ...settings } }),
  );
  expect(await tryDevices(engine, tag)).toMatchObject({ loopFailure: undefined, filter: { kind } });
});
