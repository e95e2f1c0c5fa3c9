import { randomUUID } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  CreateImageCommand,
  CreateVolumeCommand,
  DescribeImagesCommand,
  DescribeInstancesCommand,
  ModifyVolumeCommand,
  StartInstancesCommand,
  StopInstancesCommand,
} from '@aws-sdk/client-ec2';
import {
  dataPath,
  measureFileSystemSize,
  growFileSystem,
  markEmpty,
  readFormatStage,
  withdrawInitialise,
} from '@moult/aws/internal';
import { assignAddress, launchNode, runAsRoot } from '@moult/guest-files/internal/node';
import { startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { wholeCleanScript } from '@moult/image-builder/internal/build-steps';
import { baseImageId } from '@moult/local-cloud/internal';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { type Disk, type Guest, provideDisk } from './test-support/disk.js';
import { QemuHost, resizableDevice } from './test-support/host.js';
import { completeStep, extendDeadlines, identity, Member, polling } from './test-support/member.js';
import { prepareNamespace } from './test-support/network.js';

// A disk is built with the host's network. This file then runs again in new network and PID namespaces, where the local cloud and its
// guests have no route out, and where every process ends with the test. The tests of one guest build on each other.
//
// The folder `run` beside the disk keeps the consoles and the SSH key of the last run.

const guests: readonly (Guest & { readonly tests: string })[] = [
  { debian: 12, architecture: 'amd64', tests: '.' },
  { debian: 13, architecture: 'amd64', tests: '.' },
  { debian: 12, architecture: 'arm64', tests: 'a new node' },
];

const diskJson = process.env['MOULT_VM_DISK'];
if (diskJson === undefined) {
  // The limit is three times the 30 minutes that a guest may take on a quiet host.
  it.for(guests)(
    'a node works on Debian $debian for $architecture',
    { timeout: 90 * 60_000 },
    async ({ tests, ...guest }, { signal }) => {
      // A container would be outside the namespace, so the local cloud must not find moto's image.
      const env = {
        MOULT_VM_DISK: JSON.stringify(await provideDisk(guest)),
        DOCKER_HOST: 'unix:///dev/null',
      };
      const run = execa({
        env,
        cwd: join(import.meta.dirname, '../..'),
        preferLocal: true,
        stdio: ['ignore', 'inherit', 'inherit'],
        cancelSignal: signal,
        killSignal: 'SIGKILL',
        reject: false,
      });
      const { exitCode } = await run`setpriv --pdeathsig KILL unshare --net --pid --mount-proc --kill-child
      vitest run --config vitest.campaign.config.mts --reporter verbose --bail 1 -t ${tests} ${import.meta.filename}`;
      expect(exitCode, 'the output above names the failed test').toBe(0);
    },
  );
} else {
  const disk = JSON.parse(diskJson) as Disk;
  const registryDir = join(disk.folder, 'run');
  const stateDir = join(registryDir, 'state');
  const printIdentifiers = 'cat /etc/machine-id; cut -d " " -f 2 /etc/ssh/ssh_host_*.pub';
  const written: string[] = [];
  let testbed: Testbed;
  let member: Member;
  let image = { id: baseImageId, identifiers: [] as string[] };

  const stopInstance = async (id: string, Force: boolean) => {
    await testbed.ec2.send(new StopInstancesCommand({ InstanceIds: [id], Force }));
    await expect
      .poll(() => testbed.ec2.send(new DescribeInstancesCommand({ InstanceIds: [id] })), polling)
      .toMatchObject({ Reservations: [{ Instances: [{ State: { Name: 'stopped' } }] }] });
  };
  const isOnDisk = async (id: string, text: string) => {
    const { exitCode } = await execa('grep', ['-qF', '-e', text, join(stateDir, id)], { reject: false });
    expect([0, 1]).toContain(exitCode);
    return exitCode === 0;
  };
  const writeKey = async () => {
    const key = `key-${written.length}`;
    expect(await member.etcdctl(`put ${key} ${key}`)).toBe('OK');
    written.push(key);
  };
  /** Waits until the member serves, and checks that it has every acknowledged write and accepts another. */
  const expectServing = async () => {
    const probe = 'timeout 60 sh -c "until grep -q \':094B 0*:0000 0A\' /proc/net/tcp; do sleep 1; done"';
    await expect.poll(() => member.run(probe), polling).toBe('');
    expect(await member.etcdctl('get --prefix key- --sort-by CREATE --print-value-only')).toBe(
      written.join('\n'),
    );
    await writeKey();
  };
  const readMountLog = () => member.run('journalctl -b -u moult-data -o cat');

  beforeAll(async () => {
    await prepareNamespace();
    await rm(registryDir, { recursive: true, force: true });
    testbed = await startTestbed({
      registryDir,
      stateDir,
      host: (wiring) => Promise.resolve(new QemuHost(disk, wiring)),
    });
    await writeFile(join(registryDir, 'ssh-key'), testbed.privateKey, { mode: 0o600 });
    return () => testbed[Symbol.asyncDispose]();
  });

  it('the seal removes a deleted file and the host key from the blocks of the image', async () => {
    await using builder = await launchNode(
      testbed,
      baseImageId,
      { Name: 'builder' },
      { bootMs: polling.timeout },
    );
    const run = (script: string) => runAsRoot(extendDeadlines(builder.session), script);
    const marker = randomUUID();
    // The fifth line of the key file is in its private part.
    const output =
      await run(`set -e; while [ "$(systemctl is-active cloud-final)" = activating ]; do sleep 1; done
      yes ${marker} | head -c 4M >/opt/marker; sync; rm /opt/marker; sed -n 5p /etc/ssh/ssh_host_ed25519_key; ${printIdentifiers}`);
    const [hostKey = '', ...identifiers] = output.split('\n');
    const findSecrets = (id: string) => Promise.all([marker, hostKey].map((text) => isOnDisk(id, text)));
    expect(await findSecrets(builder.instanceId)).toEqual([true, true]);

    await run(wholeCleanScript);
    await stopInstance(builder.instanceId, false);
    const { ImageId: id = '' } = await testbed.ec2.send(
      new CreateImageCommand({ InstanceId: builder.instanceId, Name: 'sealed' }),
    );
    await expect
      .poll(() => testbed.ec2.send(new DescribeImagesCommand({ ImageIds: [id] })), polling)
      .toMatchObject({ Images: [{ State: 'available' }] });
    image = { id, identifiers };
    expect(await findSecrets(id)).toEqual([false, false]);
  });

  describe('a new node', () => {
    it('gets its own identity and its user data from cloud-init, and passes the boot test', async () => {
      const { VolumeId = '' } = await testbed.ec2.send(
        new CreateVolumeCommand({
          AvailabilityZone: 'us-east-1a',
          Size: 1,
          VolumeType: 'gp3',
          Encrypted: true,
        }),
      );
      member = await Member.launch(testbed, image.id, VolumeId);
      const system = await member.run(
        '. /etc/os-release; echo $VERSION_ID $(dpkg --print-architecture) $(cat /run/cloud-init/cloud-id)',
      );
      expect(system).toBe(`${disk.debian} ${disk.architecture} aws`);
      const identifiers = await member.run(printIdentifiers);
      expect(image.identifiers.filter((old) => identifiers.includes(old))).toEqual([]);
      await expect
        .poll(async () => (await member.readStatus()).imageTest, { ...polling, interval: 10_000 })
        .not.toBe('running');
      const log = await member.run('journalctl -u moult-boot-test -o cat');
      expect(await member.readStatus(), log).toMatchObject({
        imageTest: 'passed',
        service: 'stopped',
        volume: { kind: 'unmounted' },
      });
      expect(await member.run('systemctl list-units --failed --no-legend')).toBe('');
    });

    it('formats a hot-plugged NVMe volume of random bytes only when it is marked as empty', async () => {
      await member.attach();
      await expect(member.mount('if-blank')).rejects.toThrow(/refused.*--format/);
      expect(await member.run('head -c 64 /dev/nvme1n1 | od -An -x')).toMatch(/[1-9a-f]/);
      await markEmpty(testbed.ec2, member.volume, new Date());
      // EC2 lists a new tag late, so `resume --format` waits for it too.
      await expect.poll(() => readFormatStage(testbed.ec2, member.volume)).toMatchObject({ kind: 'empty' });
      await member.mount('if-blank');
      expect(await member.run(`findmnt -rno SOURCE,FSTYPE ${dataPath}`)).toBe('/dev/nvme1n1 ext4');
    });

    it('runs a member at its service address', async () => {
      await assignAddress(testbed, member.address, member.instance);
      await member.start('form');
      await expectServing();
      await withdrawInitialise({ ec2: testbed.ec2, now: Date.now }, [member.instance], {
        notAfter: Date.now() + polling.timeout,
      });
      expect(await member.readStatus()).toMatchObject({ service: 'running', volume: identity });
    });
  });

  describe('a running node', () => {
    it('keeps its service address and routes while the network restarts', async () => {
      // The address service is paused, because it would repair a loss before the test sees it.
      const route =
        await member.run(`systemctl kill -s STOP moult-address; trap 'systemctl kill -s CONT moult-address' EXIT
        systemctl restart systemd-networkd; /lib/systemd/systemd-networkd-wait-online; ip route get ${testbed.prefix}.2.10`);
      expect(route).toContain(`src ${member.address} `);
      await expectServing();
    });

    it('reports a volume with I/O errors as unreadable, releases it, and finds its data again', async () => {
      await member.detach({ Force: true });
      await expect(member.etcdctl('put lost lost')).rejects.toThrow(/exited/);
      await member.run('echo 3 >/proc/sys/vm/drop_caches');
      const { volume } = await member.readStatus();
      expect(volume).toMatchObject({ kind: 'mounted', unreadable: true });
      expect(volume).not.toHaveProperty('empty');
      await member.stop();
      await member.attach();
      await member.mount('never');
      await member.start('rejoin');
      await expectServing();
    });

    it('unmounts cleanly at a reboot, and starts its member by itself', async () => {
      const printBootId = 'cat /proc/sys/kernel/random/boot_id';
      const before = await member.run(
        `${printBootId}; systemd-run -q --on-active=1 --timer-property=AccuracySec=1 systemctl reboot`,
      );
      await expect
        .poll(() => member.reconnect().then(() => member.run(printBootId)), polling)
        .not.toBe(before);
      await expectServing();
      expect(await readMountLog()).toMatch(/: clean/);
      expect(await readMountLog()).not.toMatch(/recovering journal/);
    });

    it('replays the journal after a power loss, and keeps every acknowledged write', async () => {
      await member.run(`systemd-run -q sh -c 'while :; do echo data >>${dataPath}/busy; sleep 0.2; done'`);
      await writeKey();
      await stopInstance(member.instance, true);
      await testbed.ec2.send(new StartInstancesCommand({ InstanceIds: [member.instance] }));
      await member.reconnect();
      await expectServing();
      expect(await readMountLog()).toMatch(/recovering journal/);
    });

    it('grows a full volume without restarting its member', async () => {
      await member.stop();
      await member.detach();
      await member.attach(resizableDevice);
      await member.mount('never');
      await member.start('rejoin');
      await expectServing();
      const printInvocation = 'systemctl show -p InvocationID etcd';
      const before = await member.run(`! fallocate -l 1G ${dataPath}/filler; ${printInvocation}`);
      expect((await measureFileSystemSize(member.session))?.freeBytes).toBeLessThan(2 ** 20);

      const bytes = 4 * 2 ** 30;
      await testbed.ec2.send(new ModifyVolumeCommand({ VolumeId: member.volume, Size: 4 }));
      await completeStep('grow', () => growFileSystem(member.session, { bytes, mode: 'online' }));
      expect(await measureFileSystemSize(member.session)).toMatchObject({ fileSystemBytes: bytes });
      await expectServing();
      expect(await member.run(printInvocation)).toBe(before);
    });
  });
}
