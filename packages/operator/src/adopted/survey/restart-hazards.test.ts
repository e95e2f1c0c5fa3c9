import { expect, test } from 'vitest';
import { adoptable } from '../../testing/adopted-account.js';
import { judgeRestart } from './restart-hazards.js';

const node = { unit: 'etcd', data: '/var/lib/etcd/default', mountedAt: '/var/lib/etcd' };
const known = { service: adoptable.etcd, services: Object.values(adoptable) };
const clean = { leaves: false, servers: ['etcd'], unmounted: [], unordered: [], bootFiles: [] };

const judgeFile = (path: string, ...lines: readonly string[]) =>
  judgeRestart({ ...clean, bootFiles: [{ path, text: lines.join('\n') }] }, node, known).map(
    ({ kind }) => kind,
  );

test.each([
  ['/etc/rc.local', 'mkfs.ext4 /dev/sdf'],
  ['/etc/rc.local', 'mkdir -p /data && mkfs.xfs -f /dev/sdf'],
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
