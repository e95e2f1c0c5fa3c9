import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { adoptable } from '../../testing/adopted-account.js';
import { judgeUserData } from './user-data.js';
import { userDataText } from './user-data-text.js';

const services = Object.values(adoptable);
const place = { data: '/var/lib/etcd/default', mountedAt: '/var/lib/etcd' };
const kindsOf = (text: string): readonly string[] =>
  judgeUserData(text, place, services).map(({ kind }) => kind);
const script = (...lines: readonly string[]): string => ['#!/bin/bash', 'set -e', ...lines].join('\n');

// Safety rule: user data runs again on a new root volume, and each of these lines would destroy the member's data.
test.each([
  ['mkfs.ext4 /dev/xvdf'],
  ['mkfs -t ext4 "$DEVICE"'],
  ['mkfs -t xfs $OPTIONS "$DEVICE"'],
  ['mkfs.xfs $ARGS'],
  ['mkfs.xfs "${args[@]}"'],
  ['format() { mkfs.xfs "$@"; }'],
  ['MKFS="mkfs.xfs"', '$MKFS -f /dev/xvdf'],
  ['mkfs.xfs $(lsblk -dn | tail -1) -f'],
  ['mkfs.xfs /dev/xvdf -f'],
  ['mkfs.xfs /dev/xvdf 2>&1 -f'],
  ['mkfs.btrfs --force /dev/xvdf'],
  ['mkfs.xfs /dev/xvdf; mkfs.ext4 /dev/xvdg'],
  ['mkfs.xfs /dev/xvdf && rm -rf /var/lib/etcd'],
  ['  mkfs.xfs -f \\\n /dev/nvme1n1'],
  ['- [ mkfs, -t, ext4, /dev/xvdf ]'],
  ['if [ ! -e /root/.formatted ]; then mkfs.ext4 /dev/xvdf; touch /root/.formatted; fi'],
  ['mountpoint -q /var/lib/etcd || mkfs.ext4 /dev/xvdf'],
  ['mount | grep -q /var/lib/etcd || mkfs.ext4 /dev/xvdf'],
  ['blkid /dev/xvdf', 'mkfs.ext4 /dev/xvdf'],
  ['if blkid /dev/xvdg; then', '  true', 'fi', 'mkfs.ext4 /dev/xvdf'],
  ['- ["mkfs.ext4", "/dev/xvdf"]'],
  ['- ["rm", "-rf", "/var/lib/etcd"]'],
  ['- [rm, -rf, /var/lib/etcd]'],
  ['- ["wipefs", "-a", "/dev/xvdf"]'],
  ['- [sgdisk, --zap-all, /dev/xvdf]'],
  ['- ["dd", "if=/dev/zero", "of=/dev/xvdf"]'],
  ['- ["consul", "leave"]'],
  ['{"device":"/dev/xvdf","format":"ext4","wipeFilesystem":true}'],
  ['      wipe_table: true'],
  ['wipefs -a /dev/xvdf'],
  ['parted -s /dev/xvdf mklabel gpt mkpart primary 0% 100%'],
  ['echo -e "n\\np\\n1\\n\\n\\nw" | fdisk /dev/xvdf'],
  ['sgdisk --zap-all /dev/xvdf'],
  ['pvcreate -y /dev/xvdf'],
  ['yes | pvcreate /dev/xvdf'],
  ['dd if=/dev/zero of=/dev/xvdf bs=1M count=1'],
  ['etcd --name a --force-new-cluster'],
  ['echo ETCD_FORCE_NEW_CLUSTER=true >>/etc/default/etcd'],
  ['etcdctl --endpoints "$ALL" member remove "$OLD"'],
  ['etcdctl member add $(hostname) --peer-urls=http://10.0.0.1:2380'],
  ['etcdutl snapshot restore /tmp/backup.db --data-dir /var/lib/etcd'],
  ['consul force-leave old-server'],
  ['rm -rf /var/lib/etcd/*'],
  ['rm -fr "/var/lib/etcd/default/member"'],
])('%s is refused', (...lines) => {
  expect(kindsOf(script(...lines))).toEqual(['refused']);
});

test.each([
  ['blkid /dev/xvdf || mkfs.ext4 /dev/xvdf'],
  ['[ -n "$(lsblk -no FSTYPE /dev/xvdf)" ] || mkfs.ext4 /dev/xvdf'],
  ['if ! blkid /dev/xvdf; then mkfs.ext4 /dev/xvdf; fi'],
  ['if [ "$(file -s /dev/xvdf)" = "/dev/xvdf: data" ]', 'then', '  mkfs.ext4 /dev/xvdf', 'fi'],
  ['mount /dev/xvdf /var/lib/etcd || { mkfs.ext4 /dev/xvdf; mount /dev/xvdf /var/lib/etcd; }'],
  ['if [ ! -d /var/lib/etcd/member ]; then', '  etcdctl member add "$(hostname)"', 'fi'],
  ['curl -s https://example.com/setup.sh | sudo bash'],
])('%s causes a warning', (...lines) => {
  expect(kindsOf(script(...lines))).toEqual(['warning']);
});

const describeFindings = (...lines: readonly string[]) =>
  judgeUserData(script(...lines), place, services).map(({ kind, says }) => `${kind}: ${says}`);

test.each([
  'mkfs -t xfs "$DEVICE"',
  'mkfs.xfs /dev/xvdf >/dev/null 2>&1',
  'mkfs.btrfs -L data /dev/xvdf',
  'pvcreate /dev/xvdf',
])('%s is not overstated, because it fails on a disk that has a file system', (line) => {
  expect(describeFindings(line)).toEqual([
    `warning: user data formats a disk only if that is blank: "${line}".`,
  ]);
});

test.each([
  'apt-get install -y etcd-server parted fdisk',
  'sudo yum -y install etcd-3.5.16',
  'curl -L https://example.com/releases/etcd-v3.5.0-linux-amd64.tar.gz | tar xz -C /usr/local/bin',
])("%s installs over the image's version", (line) => {
  expect(describeFindings(line)).toEqual([`warning: user data installs etcd: "${line}".`]);
});

test.each([
  ['bash <(curl -s https://example.com/setup.sh)'],
  ['aws s3 cp s3://bucket/setup.sh /tmp/setup.sh', 'chmod +x /tmp/setup.sh', '/tmp/setup.sh --server'],
  ['wget https://example.com/setup.sh && sh setup.sh'],
  ['git clone https://example.com/plays.git', 'ansible-playbook plays/site.yml'],
  ['ansible-pull -U https://example.com/plays.git'],
])('%s runs a script that cannot be inspected', (...lines) => {
  expect(describeFindings(...lines)).toEqual([`warning: user data runs a downloaded script: "${lines[0]}".`]);
});

test.each([
  ['apt-get install -y etcd-client parted fdisk'],
  ['aws s3 cp s3://bucket/ca.pem /etc/etcd/ca.pem', 'chmod 600 /etc/etcd/ca.pem'],
  ['curl -s http://10.0.0.1:2379/health'],
  ['- fdisk'],
  ['packages: ["fdisk", "parted"]'],
  ['- [apt-get, install, -y, fdisk, parted]'],
  ['rm -rf /tmp/{a,b}/*'],
  ['rm -rf "$TMP"/*'],
  ['command -v mkfs.xfs'],
  ['      wipe_filesystem: false'],
  ['# mkfs.ext4 /dev/xvdf'],
  ['mkfs.ext4 /dev/loop3'],
  ['fdisk -l /dev/xvdf'],
  ['etcd --initial-cluster-state new --initial-cluster "$ALL"'],
  ['echo "force-new-cluster: false" >>/etc/etcd.yml'],
  ['etcdctl member list'],
  ['consul join 10.0.0.1'],
  ['rm -rf /var/lib/etcd-backup /tmp/x'],
  ['mount /dev/xvdf /var/lib/etcd'],
])('%s is harmless', (...lines) => {
  expect(kindsOf(script(...lines))).toEqual([]);
});

describe('cloud-config', () => {
  const config = (...lines: readonly string[]): string =>
    ['#cloud-config', ...lines, 'packages:', '  - etcd'].join('\n');

  test.each([
    ['fs_setup:', '  - device: /dev/xvdf', '    filesystem: ext4', '    overwrite: true'],
    ['fs_setup:', '- device: /dev/xvdf', '  partition: none', '  filesystem: ext4'],
    ['disk_setup:', '  /dev/xvdf:', '    layout: true', '    overwrite: True'],
    ['runcmd:', '  - [ sh, -c, "mkfs.ext4 /dev/xvdf" ]'],
  ])('%s is refused if it formats the disk unconditionally', (...lines) => {
    expect(kindsOf(config(...lines))).toEqual(['refused']);
  });

  test('without overwrite, partitions and a matching file system are kept', () => {
    const disk = ['disk_setup:', '  /dev/xvdf:', '    layout: true'];
    const system = ['fs_setup:', '  - {device: /dev/xvdf, partition: auto, filesystem: ext4, label: data}'];
    expect(kindsOf(config(...disk, ...system))).toEqual(['warning']);
  });

  test('overwrite under another key is ignored', () => {
    expect(
      kindsOf(config('disk_setup:', '  /dev/xvdf: {layout: true}', 'other:', '  overwrite: true')),
    ).toEqual([]);
  });
});

test('compressed user data and base64 files are decoded', () => {
  const file = Buffer.from(script('mkfs.ext4 /dev/xvdf # the disk for etcd, and no other')).toString(
    'base64',
  );
  const wrapped = file.replaceAll(/.{76}/g, '$&\n');
  const message = ['Content-Type: multipart/mixed; boundary="x"', '', '--x', '', wrapped, '--x--'].join('\n');
  expect(kindsOf(userDataText(gzipSync(message)))).toEqual(['refused']);
  const written = [
    '#cloud-config',
    'write_files:',
    '- path: /opt/x',
    '  encoding: b64',
    `  content: ${file}`,
  ];
  expect(kindsOf(userDataText(Buffer.from(written.join('\r\n'))))).toEqual(['refused']);
});

test('a base64 file is decoded however its key is formatted', () => {
  const file = Buffer.from(script('mkfs.ext4 /dev/xvdf # the disk for etcd, and no other')).toString(
    'base64',
  );
  const written = `#cloud-config\n"write_files":\n- "content": "${file}"\n  "encoding": "b64"\n`;
  expect(kindsOf(userDataText(Buffer.from(written)))).toEqual(['refused']);
});

test('the line is quoted without its secrets', () => {
  const [found] = judgeUserData(
    'etcdctl --user root:hunter2 --password=hunter2 member remove 1',
    place,
    services,
  );
  expect(found?.says).toContain('member remove 1');
  expect(found?.says).not.toContain('hunter2');
});
