import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestCloud, type TestCloud } from './testing/test-cloud.js';

let cloud: TestCloud;
beforeAll(async () => {
  cloud = await startTestCloud(204);
});
afterAll(() => cloud[Symbol.asyncDispose]());

const services = [
  'rsyslog',
  'chrony',
  'unattended-upgrades',
  'systemd-networkd',
  'ssh',
  'systemd-random-seed',
  'apt-daily.timer',
  'apt-daily-upgrade.timer',
];

test.each([
  ['bookworm', 10],
  ['bullseye', 11],
] as const)(
  'a machine from %s like an AMI runs its services, and boots by our script',
  async (suite, last) => {
    const [imageId, instanceId] = [`ami-${suite}`, `i-${suite}`];
    await cloud.host.images.provideBase(imageId, suite, { kind: 'ami' });
    const address = await cloud.launch(instanceId, last, { imageId });
    await cloud.settled(instanceId);
    const said = async (script: string) => (await cloud.run(instanceId, script)).output.trim();
    expect(await said(`systemctl is-active ${services.join(' ')}`)).toBe(
      services.map(() => 'active').join('\n'),
    );
    // cloud-init is installed, but its units and its command are replaced.
    expect(await said(`dpkg-query -W -f '\${Status}' cloud-init`)).toBe('install ok installed');
    expect(await said('systemctl is-active cloud-init.service')).toBe('inactive');
    expect(await said('cloud-init status --wait')).toBe('status: done');
    expect(await said('id -nG admin')).toContain('adm');
    expect(await said('id -u systemd-resolve systemd-network _chrony')).toMatch(/^\d+\n\d+\n\d+$/);
    // chrony has no time servers configured, regardless of network access.
    expect(await said('grep -rhE "^(pool|server|peer|sourcedir)" /etc/chrony/chrony.conf')).toBe('');
    // Once configured, chrony synchronizes with the emulated Amazon Time Sync Service.
    const asks = `echo 'server 169.254.169.123 iburst' >>/etc/chrony/chrony.conf; systemctl restart chrony`;
    expect(await said(`${asks}; chronyc -n waitsync 20 0.25 0 1 >/dev/null; echo $?`)).toBe('0');
    // After a reconfiguration the interface keeps its own address and loses one that systemd-networkd does not know.
    await said(`ip address add ${cloud.prefix}.0.99/32 dev eth0; networkctl reconfigure eth0`);
    await expect
      .poll(() => said('ip -4 -o address show dev eth0'), { timeout: 10_000 })
      .not.toContain('.99/32');
    expect(await said('ip -4 -o address show dev eth0')).toContain(address);
    // Reconfiguring the interface deletes the static neighbour (ARP) entry of the VPC router, which must be restored.
    await expect.poll(() => said('ip neighbour show'), { timeout: 10_000 }).toContain(`${cloud.prefix}.0.1 `);
  },
  600_000,
);

test('stopping a service on such a machine writes to its syslog', async () => {
  const written = 'systemctl stop systemd-random-seed; sleep 1; wc -c </var/log/syslog';
  const { output } = await cloud.run('i-bullseye', `: >/var/log/syslog; ${written}`);
  expect(Number(output)).toBeGreaterThan(0);
});
