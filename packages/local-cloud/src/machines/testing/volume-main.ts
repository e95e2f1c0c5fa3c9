// Usage: volume-main.ts REGISTRY
// Mounts a volume in an instance, and prints a file from it and the result of a detach.
import { startTestCloud } from './test-cloud.js';

await using cloud = await startTestCloud(56, process.argv[2]);
await cloud.launch('i-a', 10);
await cloud.host.volumes.create('vol-1', { sizeGiB: 1 });
await cloud.host.volumes.attach('vol-1', 'i-a', '/dev/xvdf');
const { output } = await cloud.run(
  'i-a',
  'mkfs.ext4 -q /dev/xvdf && mount /dev/xvdf /mnt && echo written >/mnt/file && cat /mnt/file',
);
process.stdout.write(`${output} ${await cloud.host.volumes.detach('vol-1', 'i-a', { force: false })}\n`);
