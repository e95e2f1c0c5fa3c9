import { expect, test } from 'vitest';
import { adoptable } from '../../testing/adopted-account.js';
import { judgeRestart, toRestartNode } from './restart-hazards.js';

const node = { unit: 'etcd', data: '/var/lib/etcd/default', mountedAt: '/var/lib/etcd' };
const known = { service: adoptable.etcd, services: Object.values(adoptable) };
const clean = {
  leaves: false,
  servers: ['etcd'],
  unmounted: [],
  unordered: [],
  misnamed: [],
  ephemeral: [],
  bootFiles: [],
};

const judgeFile = (path: string, ...lines: readonly string[]) =>
  judgeRestart({ ...clean, bootFiles: [{ path, text: lines.join('\n') }] }, node, known).map(
    ({ kind }) => kind,
  );

test.each([
  ['/etc/rc.local', 'mkfs.ext4 /dev/sdf'],
  ['/etc/rc.local', 'mkdir -p /data && mkfs.xfs -f /dev/sdf'],
  ['/etc/rc.local', 'if [ -b /dev/sdf ]; then', 'mkfs.ext4 -F /dev/sdf', 'fi'],
  ['/etc/rc.local', '[ -e "$DEVICE" ] && mkfs.xfs -f "$DEVICE"'],
  ['/etc/rc.local', '[ -f /run/formatted ] || mkfs.ext4 /dev/sdf'],
  ['/etc/rc.local', 'umount /data || true; mkfs.ext4 -F /dev/sdf'],
  ['/etc/rc.local', 'mountpoint -q /data || mkfs.ext4 -F /dev/sdf'],
  ['/etc/rc.local', 'rm -rf /var/lib/etcd/*'],
  ['/var/lib/cloud/instance/cloud-config.txt', 'bootcmd:', '  - [mkfs.ext4, /dev/sdf]'],
])('%s with %s refuses a reboot', (path, ...lines) => {
  expect(judgeFile(path, ...lines)).toEqual(['refused']);
});

test.each([
  ['/etc/rc.local', 'blkid /dev/sdf || mkfs.ext4 /dev/sdf'],
  ['/etc/rc.local', 'if [ ! -e /root/formatted ]; then', 'mkfs.ext4 /dev/sdf', 'fi'],
  ['/etc/rc.local', 'mkfs.xfs /dev/sdf'],
  ['/etc/cloud/cloud.cfg', 'bootcmd:', '  - cloud-init-per once disk mkfs.ext4 /dev/sdf'],
  ['/etc/cloud/cloud.cfg', 'bootcmd:', '  - date', 'runcmd:', '  - mkfs.ext4 /dev/sdf'],
])('%s with %s spares the data at a reboot', (path, ...lines) => {
  expect(judgeFile(path, ...lines)).toEqual([]);
});

test("another service's server on the machine refuses only a reboot, unless its loss is accepted", () => {
  expect(judgeRestart({ ...clean, servers: ['etcd', 'consul'] }, node, known)).toMatchObject([
    { kind: 'refused', reason: 'state-at-risk', strategies: ['reboot'], loss: 'consul' },
  ]);
});

test('a log on instance store refuses a script, even if the data is on EBS', () => {
  expect(judgeRestart({ ...clean, ephemeral: ['/wal'] }, node, known)).toMatchObject([
    { kind: 'refused', strategies: ['run'], loss: 'instance-store' },
  ]);
});

test.each([
  ['.', undefined],
  ['member/snap/db', '/srv/companion'],
])('a companion with the open file %s must have data in %s before it starts', (openFile, data) => {
  const recorded = { mount: { at: '/srv' }, companions: [{ unit: 'companion', data: '/srv/companion' }] };
  const adoption = { ...adoptable.etcd.adoption, companions: [{ process: 'companion', openFile }] };
  const { companions } = toRestartNode({ unit: 'etcd' }, recorded as never, { ...adoptable.etcd, adoption });
  expect(companions).toEqual([{ unit: 'companion', data }]);
});
