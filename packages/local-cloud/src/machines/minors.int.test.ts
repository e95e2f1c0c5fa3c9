import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { runHostCommand } from './host-command.js';
import { isLoopBound, loopDevice, unbindLoop } from './loop.js';
import { createMinorStore, minorsOf } from './minors.js';
import { register } from './registry.js';
import { runInNamespace } from './testing/namespaces.js';
import { startTestCloud } from './testing/test-cloud.js';

/** A block far above those of other clouds, so that its devices can be removed, as after a reboot. */
const block = 250;
const minors = minorsOf(block);
const listExisting = () => minors.filter((minor) => existsSync(`/sys/dev/block/7:${minor}`));

let registry: string;
beforeEach(async () => {
  registry = await mkdtemp(join(tmpdir(), 'local-cloud-minors-'));
  await mkdir(join(registry, 'minors'));
  for (let lower = 0; lower < block; lower += 1)
    await writeFile(join(registry, 'minors', String(lower)), 'other');
  // 0x4C81 is LOOP_CTL_REMOVE. It fails while udev has the device open, so it is repeated.
  const remove =
    'open my $control, "<", "/dev/loop-control" or die $!; ioctl $control, 0x4C81, 0 + $_ for @ARGV';
  await expect
    .poll(() => runHostCommand('perl', ['-e', remove, ...minors.map(String)]).then(listExisting))
    .toEqual([]);
});
afterEach(() => rm(registry, { recursive: true }));

/** Attaches a file in the folder to one of the block's devices, until the end of the test. */
async function attachFile(folder: string): Promise<void> {
  const minor = Math.max(...minors);
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, 'file'), Buffer.alloc(4096));
  await runHostCommand('losetup', [loopDevice(minor), join(folder, 'file')]);
  onTestFinished(() => unbindLoop(minor));
}

/** Runs a program with a /dev as in a container, to which neither the kernel nor udev adds nodes. */
function runWithDevOnTmpfs(program: URL): Promise<string> {
  return runInNamespace(
    'mount',
    `mount -t tmpfs tmpfs /dev; mknod -m 666 /dev/null c 1 3; "$@" '${registry}'`,
    program,
  );
}

test("all of an instance's loop devices exist before its container starts", async () => {
  await using cloud = await startTestCloud(56, registry);
  await cloud.host.machines.make({
    instanceId: 'i-a',
    privateIp: `${cloud.prefix}.0.10`,
    vpcId: 'vpc-test',
    imageId: 'ami-base',
    hostname: 'a',
    vcpus: 1,
    memoryMiB: 512,
  });
  expect(listExisting()).toEqual(minors);
  expect(minors.filter(isLoopBound)).toEqual([]);
});

test('a block in which another program uses a device is not reserved', async () => {
  await attachFile(registry);
  expect(await createMinorStore(registry, 'test').reserve('i-a')).toEqual(minorsOf(block + 1));
});

test('with /dev on tmpfs, an instance formats and mounts a volume', async () => {
  expect(await runWithDevOnTmpfs(new URL('./testing/volume-main.ts', import.meta.url))).toBe('written busy');
  expect(listExisting()).toEqual(minors);
});

test('with /dev on tmpfs, cleanup detaches a volume whose node is gone', async () => {
  const stateDir = join(registry, 'state');
  await register(registry, `t${process.pid}-56`, stateDir);
  await attachFile(stateDir);
  await runWithDevOnTmpfs(new URL('./testing/cleanup-main.ts', import.meta.url));
  await expect.poll(() => minors.filter(isLoopBound)).toEqual([]);
});
