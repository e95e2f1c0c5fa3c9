import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestCloud, type TestCloud } from './testing/test-cloud.js';
import { pollUntil } from '../until.js';

let cloud: TestCloud;
beforeAll(async () => {
  cloud = await startTestCloud(53);
  await cloud.launch('i-a', 10);
  // `systemctl enable` fails until systemd has started.
  await cloud.settled('i-a');
});
afterAll(() => cloud[Symbol.asyncDispose]());

/** A typical packaged service that requires its data mount. */
const service = `[Unit]
RequiresMountsFor=/var/lib/member
[Service]
ExecStart=/bin/sh -c "cat /var/lib/member/data >/run/served; exec sleep infinity"
[Install]
WantedBy=multi-user.target
`;

const answer = async (script: string) => (await cloud.run('i-a', script)).output.trim();

const writeFstab = (...lines: readonly string[]) =>
  cloud.run('i-a', `printf '%s\\n' '${lines.join("' '")}' >/etc/fstab`);

/** Writes the instance's /etc/fstab and reboots it. */
async function rebootWith(...lines: readonly string[]): Promise<void> {
  await writeFstab(...lines);
  await cloud.host.machines.reboot('i-a');
}

/** Repeats a command on the instance until it prints the wanted output. */
async function said(script: string, wanted: string): Promise<string> {
  let last = '';
  await pollUntil(async () => ((last = await answer(script)) === wanted ? true : undefined), {
    everyMs: 100,
    withinMs: 20_000,
  });
  return last;
}

const served = 'cat /run/served; systemctl is-active member';

test('volumes are mounted at boot by whichever name an fstab has for them, and services have their data', async () => {
  await cloud.host.volumes.create('vol-01', { sizeGiB: 1 });
  await cloud.host.volumes.attach('vol-01', 'i-a', '/dev/sdf');
  await cloud.run(
    'i-a',
    `printf '${service}' >/etc/systemd/system/member.service; systemctl enable member
    mkfs.ext4 -q -L 'the data' /dev/sdf; mkdir -p /var/lib/member; mount /dev/sdf /var/lib/member
    echo precious >/var/lib/member/data; umount /var/lib/member`,
  );
  const uuid = await answer('blkid -s UUID -o value /dev/sdf');
  const names = [`UUID=${uuid}`, '/dev/xvdf', '/dev/nvme1n1'];
  await rebootWith(
    'LABEL=the\\040data /var/lib/member ext4 defaults 0 0',
    ...names.map((name, index) => `${name} /mnt/${index} ext4 defaults,nofail 0 0`),
  );
  expect(await said(served, 'precious\nactive')).toBe('precious\nactive');
  expect(await said('cat /mnt/*/data', 'precious\nprecious\nprecious')).toBe('precious\nprecious\nprecious');
  await writeFstab('LABEL=the\\040data /var/lib/member ext4 defaults 0 2');
  await cloud.host.machines.stop('i-a', { graceSeconds: 20 });
  await cloud.host.machines.start('i-a');
  expect(await said(served, 'precious\nactive')).toBe('precious\nactive');
  expect(await answer('systemctl show --property=Result systemd-fsck@*')).toBe('Result=success');
  await cloud.settled('i-a');
});

test('a service does not start without the mount it needs, and gets it when the volume comes', async () => {
  await cloud.run('i-a', 'systemctl stop member; umount /var/lib/member');
  expect(await cloud.host.volumes.detach('vol-01', 'i-a', { force: false })).toBe('detached');
  await rebootWith('LABEL=the\\040data /var/lib/member ext4 nofail 0 0');
  expect(await said('systemctl is-active ssh member', 'active\ninactive')).toBe('active\ninactive');
  await cloud.host.volumes.attach('vol-01', 'i-a', '/dev/xvdg');
  expect(await said(served, 'precious\nactive')).toBe('precious\nactive');
});

test('a missing volume blocks the boot unless it is optional', async () => {
  await rebootWith('/dev/xvdz /mnt ext4 defaults,x-systemd.device-timeout=3s 0 2');
  const state = 'systemctl is-active emergency.target ssh';
  expect(await said(state, 'active\ninactive')).toBe('active\ninactive');
  await rebootWith('/dev/xvdz /mnt ext4 defaults,nofail,x-systemd.device-timeout=3s 0 2');
  expect(await said(state, 'inactive\nactive')).toBe('inactive\nactive');
});
