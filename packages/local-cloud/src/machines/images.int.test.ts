import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { imageTag } from './names.js';
import { startTestCloud, type TestCloud } from './testing/test-cloud.js';

let cloud: TestCloud;
beforeAll(async () => {
  cloud = await startTestCloud(203, undefined, 9);
});
afterAll(() => cloud[Symbol.asyncDispose]());

/** Counts the occurrences of a text in all layers and metadata of a Docker image. */
async function occurrences(imageId: string, text: string): Promise<number> {
  const args = ['-c', 'docker save "$1" | grep -c -a -F "$2"', 'sh', imageTag(cloud.cloudId, imageId), text];
  const { stdout } = await execa('sh', args, { reject: false });
  return Number(stdout);
}

test('the bytes of a deleted file are not in a captured image, those of a kept one are', async () => {
  const deleted = `deleted-${'d'.repeat(40)}`;
  const kept = `kept-${'k'.repeat(40)}`;
  await cloud.launch('i-a', 10);
  await cloud.run(
    'i-a',
    `echo ${deleted} >/root/gone; echo ${kept} >/root/stays; sync; echo ${deleted} >/tmp/x; echo ${deleted} >/run/x`,
  );
  await cloud.host.images.capture('ami-before', 'i-a');
  // Check that the scan can find the text at all, or its absence below would prove nothing.
  expect(await occurrences('ami-before', deleted)).toBe(1);
  const second = await cloud
    .launch('i-b', 11, { imageId: 'ami-before' })
    .then(() => cloud.run('i-b', 'rm /root/gone'));
  expect(second.exitCode).toBe(0);
  await cloud.host.machines.stop('i-b', { graceSeconds: 30 });
  await cloud.host.images.capture('ami-after', 'i-b');
  expect(await occurrences('ami-after', deleted)).toBe(0);
  expect(await occurrences('ami-after', kept)).toBe(1);
});

test('an attached volume and the device nodes are no part of an image', async () => {
  await cloud.host.volumes.create('vol-01', { sizeGiB: 1 });
  await cloud.host.volumes.attach('vol-01', 'i-a', '/dev/xvdf');
  const onVolume = `volume-${'v'.repeat(40)}`;
  await cloud.run(
    'i-a',
    `mkfs.ext4 -q /dev/xvdf; mkdir -p /data; mount /dev/xvdf /data; echo ${onVolume} >/data/x; sync`,
  );
  await cloud.host.images.capture('ami-volume', 'i-a');
  expect(await occurrences('ami-volume', onVolume)).toBe(0);
  // The layer's path in the archive depends on Docker's version.
  const tag = imageTag(cloud.cloudId, 'ami-volume');
  const manifest = await execa('sh', ['-c', 'docker save "$1" | tar -xO manifest.json', 'sh', tag]);
  const [{ Layers }] = z
    .tuple([z.object({ Layers: z.tuple([z.string()]) })])
    .parse(JSON.parse(manifest.stdout));
  const list = await execa('sh', ['-c', 'docker save "$1" | tar -xO "$2" | tar -t', 'sh', tag, Layers[0]]);
  expect(list.stdout).toContain('usr/bin/cloud-init');
  expect(list.stdout.split('\n').filter((path) => /^dev\/(xvd|loop|disk)/.test(path))).toEqual([]);
  await cloud.run('i-a', 'umount /data');
});

test('a running machine is the same after its image was taken', async () => {
  const pid = 'cat /proc/1/stat | cut -d" " -f22; systemctl is-system-running';
  const before = await cloud.run('i-a', pid);
  await cloud.host.images.capture('ami-running', 'i-a');
  expect(await cloud.run('i-a', pid)).toEqual(before);
});

test('a machine knows its cloud at every boot, and nothing of that is in its image', async () => {
  const read = 'cat /etc/environment; stat -c %a:%u:%g /etc/environment';
  await cloud.run('i-a', "sed -i '1i OWN=kept' /etc/environment");
  const { output: before } = await cloud.run('i-a', read);
  const [own, , endpoint, , region] = before.split('\n');
  expect([own, endpoint, region]).toEqual([
    'OWN=kept',
    'AWS_ENDPOINT_URL=http://10.203.0.1:9',
    'AWS_REGION=eu-west-1',
  ]);
  await cloud.host.images.capture('ami-environment', 'i-a');
  expect((await cloud.run('i-a', read)).output).toBe(before);
  expect(await occurrences('ami-environment', 'OWN=kept')).toBe(1);
  // Even the names of the cloud's variables must be absent from the image, because the boot script that sets them is not part of it.
  expect(await occurrences('ami-environment', 'AWS_ENDPOINT_URL')).toBe(0);
  expect(await occurrences('ami-environment', 'AWS_REGION')).toBe(0);
  await cloud.host.machines.reboot('i-a');
  expect((await cloud.run('i-a', read)).output).toBe(before);
});

test('an image may be removed while a machine made from it lives, and the machine starts again', async () => {
  await cloud.launch('i-late', 12, { imageId: 'ami-after' });
  await cloud.host.images.remove('ami-after');
  await cloud.host.images.remove('ami-after');
  await cloud.host.machines.reboot('i-late');
  expect((await cloud.run('i-late', 'cut -c1-5 /root/stays')).output).toBe('kept-');
  await expect(cloud.launch('i-later', 13, { imageId: 'ami-after' })).rejects.toThrow(
    'ami-after is not an image',
  );
});

test('a machine whose new root does not boot is on the old one again, as it was', async () => {
  await cloud.launch('i-broken', 14);
  await cloud.run('i-broken', 'rm /lib/systemd/systemd');
  await cloud.host.images.capture('ami-broken', 'i-broken');
  const privateIp = await cloud.launch('i-kept', 15);
  await cloud.settled('i-kept');
  const identity = async () => (await cloud.run('i-kept', 'cat /etc/machine-id /root/mark')).output;
  await cloud.run('i-kept', 'echo mine >/root/mark');
  const before = await identity();
  const spec = {
    instanceId: 'i-kept',
    vpcId: 'vpc-test',
    imageId: 'ami-broken',
    privateIp,
    hostname: 'kept',
    vcpus: 1,
    memoryMiB: 512,
  };
  await expect(cloud.host.machines.replaceRoot(spec)).rejects.toThrow('i-kept did not boot');
  expect(await cloud.host.machines.state('i-kept')).toBe('running');
  expect(await identity()).toBe(before);
});

test('a machine can return to its previous root and keeps its data volume throughout', async () => {
  const privateIp = await cloud.launch('i-roots', 16);
  await cloud.settled('i-roots');
  await cloud.host.volumes.create('vol-02', { sizeGiB: 1 });
  await cloud.host.volumes.attach('vol-02', 'i-roots', '/dev/xvdf');
  const identity = async () => (await cloud.run('i-roots', 'cat /etc/machine-id /root/mark')).output;
  await cloud.run('i-roots', 'echo mine >/root/mark; printf kept >/dev/xvdf; sync');
  const before = await identity();
  await cloud.host.images.freeze?.('ami-frozen', 'i-roots');
  await cloud.run('i-roots', 'echo later >/root/mark');
  const spec = {
    instanceId: 'i-roots',
    vpcId: 'vpc-test',
    privateIp,
    hostname: 'roots',
    vcpus: 1,
    memoryMiB: 512,
  };
  const { machines } = cloud.host;
  await machines.changeRoot?.({ ...spec, imageId: 'ami-base' }, 'ami-kept-aside');
  expect(await machines.state('i-roots')).toBe('stopped');
  await machines.start('i-roots');
  expect(await identity()).toContain('No such file');
  for (const [imageId, mark] of [
    ['ami-frozen', 'mine'],
    ['ami-kept-aside', 'later'],
  ] as const) {
    await machines.changeRoot?.({ ...spec, imageId, keepsMachineId: true });
    // The container now has the files itself, so it must still boot and be snapshotted after its source image is removed.
    await cloud.host.images.remove(imageId);
    await machines.start('i-roots');
    expect(await identity()).toBe(before.replace('mine', mark));
  }
  await cloud.host.images.freeze?.('ami-kept-again', 'i-roots');
  await machines.changeRoot?.({ ...spec, imageId: 'ami-kept-again', keepsMachineId: true });
  await machines.start('i-roots');
  expect(await identity()).toBe(before.replace('mine', 'later'));
  expect((await cloud.run('i-roots', 'head -c 4 /dev/xvdf')).output).toBe('kept');
  await machines.changeRoot?.({ ...spec, imageId: 'ami-base', failsToBoot: true });
  await expect(machines.start('i-roots')).rejects.toThrow('No working init found');
});

test('the base image is built once and then reused', async () => {
  const told: string[] = [];
  const tell = (phase: string): void => void told.push(phase);
  const { description } = await cloud.host.images.provideBase('ami-again', 'bookworm', { tell });
  expect(told).toEqual([]);
  expect(description).toContain('Debian 12 (bookworm)');
});
