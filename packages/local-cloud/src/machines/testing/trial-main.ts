// Moves a volume between two instances on a host with cgroup v2, runs `doctor`, and prints each observation as a line of JSON.
// e2e/src/hosts runs this program in a virtual machine and checks the observations.
// With the argument `base`, it only builds the base image and prints its tag.
import { execa } from 'execa';
import { createProgram } from '../../cli/program.js';
import { pollUntil } from '../../until.js';
import { ensureBaseImage } from '../base-image.js';
import { openEngine } from '../engine.js';
import { defaultRegistryDir } from '../registry.js';
import { startTestCloud, type TestCloud } from './test-cloud.js';

function report(name: string, value: unknown): void {
  process.stdout.write(`${JSON.stringify([name, value])}\n`);
}

/** Boots an instance, and waits until it has the normal CPU weight. Before that change, even a faulty device rule works. */
async function boot(cloud: TestCloud, instanceId: string, last: number): Promise<void> {
  await cloud.launch(instanceId, last);
  await cloud.settled(instanceId);
  // runc converts Docker's 1024 shares to this weight.
  const isNormal = async () =>
    (await cloud.run(instanceId, 'cat /sys/fs/cgroup/cpu.weight')).output === '39' || undefined;
  // The change is due five seconds after the start.
  if ((await pollUntil(isNormal, { everyMs: 1000, withinMs: 30_000 })) === undefined)
    throw new Error(`The CPU weight of ${instanceId} did not change to 39.`);
}

async function moveVolume(cloud: TestCloud): Promise<void> {
  const { volumes } = cloud.host;
  await volumes.create('vol-1', { sizeGiB: 1 });
  await boot(cloud, 'i-a', 10);
  await volumes.attach('vol-1', 'i-a', '/dev/xvdf');
  report('format', await cloud.run('i-a', 'mkfs.ext4 -q /dev/xvdf'));
  report('write', await cloud.run('i-a', 'mount /dev/xvdf /mnt && echo moved >/mnt/file && umount /mnt'));
  report('detach', await volumes.detach('vol-1', 'i-a', { force: false }));

  // The local cloud does not wait for udev, so an instance must work however late udev sees its devices.
  await execa('udevadm', ['control', '--stop-exec-queue']);
  await boot(cloud, 'i-b', 11);
  await execa('udevadm', ['control', '--start-exec-queue']);
  await volumes.attach('vol-1', 'i-b', '/dev/xvdf');
  // A reload, which many package installations cause, applies systemd's allow list again.
  await execa('systemctl', ['daemon-reload']);
  report('read', await cloud.run('i-b', 'mount /dev/xvdf /mnt && cat /mnt/file'));
}

async function runTrial(): Promise<void> {
  report('engine', await openEngine().info());
  await using cloud = await startTestCloud(54, defaultRegistryDir);
  await moveVolume(cloud);
  // The instances still hold their reservations, so `doctor` gets loop devices that do not exist yet.
  await createProgram({
    stdout: (text) => report('doctor', JSON.parse(text)),
    stderr: (text) => void process.stderr.write(text),
    exit: () => undefined,
  }).parseAsync(['doctor', '--json'], { from: 'user' });
}

if (process.argv[2] === 'base') {
  const { tag } = await ensureBaseImage(openEngine(), {
    suite: 'bookworm',
    kind: 'plain',
    cloudId: `t${process.pid}`,
    tell: () => undefined,
    signal: undefined,
  });
  process.stdout.write(tag);
} else {
  await runTrial();
  report('finished', true);
}
