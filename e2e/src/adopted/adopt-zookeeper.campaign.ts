import { expectHalt, expectReason } from '@moult/laboratory';
import { expect, test } from 'vitest';
import {
  expectPauseMeasured,
  expectUnhealthyWithoutQuorum,
  moultWith,
  onceUp,
  request,
  say,
} from './described/described-cluster.js';
import { OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';
import { configureEnsemble } from './zookeeper/configure-ensemble.js';
import { ZnodeClient } from './zookeeper/znode-client.js';

const shortBake = '--settings {"canaryBakeMs":20000}';

/** Expects that every member serves with this release series. */
async function expectSeries(addresses: readonly string[], series: string): Promise<void> {
  for (const address of addresses)
    expect(await request('GET', `http://${address}:8080/commands/srvr`, {})).toMatchObject({
      version: expect.stringMatching(`^${series}`) as string,
    });
}

test("Debian's ZooKeeper is adopted before its first write, upgraded from 3.8 to 3.9 and rolled back", async () => {
  await using owner = await OwnersCluster.make('zookeeper', say);
  const addresses = Object.values(await owner.nodes()).map(({ address }) => address);
  const moult = moultWith(owner, {});
  await configureEnsemble(owner, addresses);
  await onceUp('the ensemble', () => expectSeries(addresses, '3.8'));

  await owner.onNodes('cd /var/lib/zookeeper/version-2 && [ "$(stat -c %u .)" = 812 ] && ! ls log.*');
  const adopted = await moult(
    'adopt own --tag Role=zookeeper --reached-at private --terraform ignores-ami --yes',
  );
  expect(adopted.said + adopted.data).toMatch(
    /:\s+\/etc\/zookeeper\/conf\/myid\s+\/etc\/zookeeper\/conf\/zoo\.cfg\n/,
  );
  await expectUnhealthyWithoutQuorum(owner, moult, { units: 'zookeeper', electionTimeoutMs: 10_000 });
  await owner.onNodes('systemctl restart zookeeper');
  await onceUp('the ensemble', () => expectSeries(addresses, '3.8'));

  await using application = new OwnersTraffic(new ZnodeClient(), addresses);
  await application.served();
  await moult(`cluster check-image own --image ${owner.images.v2}`);

  // The JVM of this image exits at once, while its unit stays active.
  const broken = await owner.derive(
    owner.images.v1,
    'zookeeper-broken',
    'echo ZOOCFG=/etc/missing.cfg >>/etc/default/zookeeper',
  );
  const refused = await moult(`cluster check-image own --image ${broken}`, 4);
  expectReason(refused, 'image-check-failed');
  const halted = await owner.moult(['cluster', 'upgrade', 'own', '--image', broken], say);
  expectHalt(halted, { gate: 'service-runs', cause: 'check-failed' });
  for (const { said } of [refused, halted]) expect(said).toMatch(/zookeeper\.log: .*missing\.cfg/);
  await moult('cluster rollback own');

  for (const [command, series] of [
    [`upgrade own --image ${owner.images.v2} --service-version 3.9.3`, '3.9'],
    ['rollback own', '3.8'],
  ] as const) {
    const before = application.writes;
    const { said } = await moult(`cluster ${command} ${shortBake}`);
    expectPauseMeasured({ said });
    expect(application.writes).toBeGreaterThan(before + 100);
    await expectSeries(addresses, series);
    if (series === '3.9') await owner.onNodes('[ "$(stat -c %u /var/lib/zookeeper/version-2)" = 813 ]');
  }
  expect(await application.lost()).toEqual([]);
  say(`${String(application.writes)} acknowledged writes, none lost`);
}, 3_600_000);
