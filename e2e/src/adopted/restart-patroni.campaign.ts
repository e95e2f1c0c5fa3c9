import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { DescribeSnapshotsCommand } from '@aws-sdk/client-ec2';
import { expectReasons } from '@moult/laboratory';
import { httpTransport, postgresClient } from '@moult/postgres-probe';
import { expect, test } from 'vitest';
import { noteBoots, takeCounts } from './boots.js';
import { OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';
import { applicationOf } from './patroni/patroni-cluster.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);

test('Patroni from packages, with etcd on the root volume, is adopted, rebooted and upgraded by Ansible', async () => {
  await using owner = await OwnersCluster.make('patroni-packages', say);
  const password = randomBytes(18).toString('hex');
  await owner.onNodes(`set -e
cloud-init status --wait
cat /etc/patroni/template.yml - >/etc/patroni/config.yml <<SETTINGS
  authentication:
    superuser: { username: postgres, password: '${password}' }
    replication: { username: replicator, password: '${password}' }
SETTINGS
systemctl start patroni`);
  const member = (host: string) =>
    postgresClient({
      database: { host, port: 5432, user: 'postgres', password, database: 'postgres' },
      patroni: { transport: httpTransport({ scheme: 'http', host, port: 8008 }) },
    });
  const addresses = Object.values(await owner.nodes()).map(({ address }) => address);
  const readStatuses = () => Promise.all(addresses.map((one) => member(one).status({ deadlineMs: 10_000 })));
  const countStandbys = async () =>
    (await readStatuses()).filter(({ receiver }) => receiver?.status === 'streaming').length;
  await expect.poll(countStandbys, { timeout: 180_000, interval: 2_000 }).toBe(2);
  await using traffic = new OwnersTraffic(applicationOf(member), addresses);
  await traffic.served();
  const moult = async (line: string, expected = 0) => {
    const ended = await owner.moult(line.split(' '), say, { PATRONI_SUPERUSER_PASSWORD: password });
    expect(ended.code, ended.said).toBe(expected);
    return ended;
  };

  const adopted = await moult('adopt db --tag Role=patroni-packages --reached-at private --yes --json');
  expect(JSON.parse(adopted.data)).toMatchObject({ strategies: ['restart', 'reboot', 'run'] });
  const refused = await moult(`cluster upgrade db --image ${owner.images.v1}`, 4);
  expectReasons(refused, ['companion-data-misplaced', 'terraform-use-unknown']);

  await noteBoots(owner);
  await moult('cluster restart db --reboot --yes');
  expect(await takeCounts(owner)).toEqual([1, 1, 1]);

  const script = join(import.meta.dirname, 'patroni-packages/upgrade.sh');
  expectReasons(await moult(`cluster restart db --run ${script} --service-version 17.12 --yes`, 4), [
    'version-path',
  ]);
  const upgraded = await moult(`cluster restart db --run ${script} --service-version 15.20 --yes`);
  expect(upgraded.said).toContain('It has no rollback, and never counts as rehearsed.');
  expect((await readStatuses()).map(({ version }) => version)).toEqual(['15.20', '15.20', '15.20']);
  expect(await owner.onNodes('cat /root/upgrades')).toBe(
    ['a', 'b', 'c'].map((letter) => `patroni-packages-${letter} 15.20\n`).join(''),
  );
  const Filters = [{ Name: 'tag:moult:cluster', Values: ['db'] }];
  const { Snapshots } = await owner.place.clients.ec2Reads.send(new DescribeSnapshotsCommand({ Filters }));
  expect(Snapshots).toHaveLength(6);
  expectReasons(await moult('cluster rollback db', 4), ['nothing-to-roll-back']);

  await traffic[Symbol.asyncDispose]();
  // Replication is asynchronous, so the last write may still be on its way to a standby.
  await expect.poll(() => traffic.lost(), { timeout: 30_000 }).toEqual([]);
  say(`${String(traffic.writes)} writes acknowledged`);
  expect(await owner.drift()).toBe('nothing');
}, 2_400_000);
