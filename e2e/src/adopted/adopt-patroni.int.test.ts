import { expectReasons } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { type Ended, OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic, writesWhileOut } from './owners-traffic.js';
import { setUpPatroni, waitForFiles } from './patroni/patroni-cluster.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);

/** The nodes that a run took down, in order. */
function takenDown({ said }: Ended): readonly string[] {
  return said
    .split('\n')
    .flatMap((line) => (/ take-down +✓/.test(line) ? (/db\.patroni-[abc]/.exec(line) ?? []) : []));
}

test('a Patroni cluster with etcd on its nodes is adopted, upgraded and rolled back under traffic', async () => {
  await using owner = await OwnersCluster.make('patroni', say);
  const image = await owner.derive(owner.images.v2, 'patroni-waiting', waitForFiles);
  const { variables, member, application } = await setUpPatroni(owner);
  const addresses = Object.values(await owner.nodes()).map(({ address }) => address);
  const statuses = () =>
    Promise.all(addresses.map((address) => member(address).status({ deadlineMs: 10_000 })));
  const versions = async (): Promise<readonly string[]> => (await statuses()).map(({ version }) => version);
  const streaming = async (): Promise<number> =>
    (await statuses()).filter(({ receiver }) => receiver?.status === 'streaming').length;
  await expect.poll(streaming, { timeout: 180_000, interval: 2_000 }).toBe(2);
  await using traffic = new OwnersTraffic(application, addresses);
  await traffic.served();
  const out = writesWhileOut({ writes: () => traffic.writes });
  const moult = async (line: string, expected = 0, env = variables): Promise<Ended> => {
    const onLine = (said: string): void => {
      say(said);
      out.onLine(said);
    };
    const ended = await owner.moult(line.split(' '), onLine, env);
    expect(ended.code, ended.said).toBe(expected);
    return ended;
  };
  const upgrade = `cluster upgrade db --image ${image} --service-version`;

  await moult(
    'adopt db --service postgres --tag Role=patroni --reached-at private --terraform ignores-ami --yes',
  );
  expectReasons(await moult(`${upgrade} 17.12`, 4), ['version-path']);

  const configuration = '/etc/patroni/patroni.yml';
  // The owner keeps Patroni's passwords in its environment. `patronictl` exits with 0 even if it is refused.
  const runPatronictl = async (line: string): Promise<void> =>
    expect(await owner.onNodes(`set -a; . /data/keys/patroni.env\n${line}`, ['patroni-a'])).toContain(
      'Success',
    );
  await runPatronictl(`patronictl -c ${configuration} pause --wait`);
  const paused = await moult(`${upgrade} 15.20`, 4);
  const [, resume = ''] = /run "(patronictl -c PATRONI_CONFIG resume [^"]+)"/.exec(paused.said) ?? [];
  await runPatronictl(resume.replace('PATRONI_CONFIG', configuration));
  const readStatus = async () => (await moult('cluster status db')).said;
  await expect.poll(readStatus, { timeout: 60_000, interval: 2_000 }).not.toContain('paused');

  // If the last standby's etcd member is down, that node must be upgraded first: rebooting the other standby would cost etcd its quorum.
  const members = await member(addresses[0] ?? '').members();
  const standbys = members.filter(({ role }) => role !== 'leader').map(({ name }) => name);
  const last = standbys.toSorted().at(-1) ?? '';
  await owner.onNodes('systemctl stop etcd', [last.replace('db.', '')]);
  const order = takenDown(await moult(`${upgrade} 15.20`));
  expect(order).toHaveLength(3);
  expect(order[0]).toBe(last);
  expect(await versions()).toEqual(['15.20', '15.20', '15.20']);

  await moult('cluster rollback db');
  expect(await versions()).toEqual(['15.18', '15.18', '15.18']);

  await traffic[Symbol.asyncDispose]();
  // Replication is asynchronous, so the last write may still be on its way to a standby.
  await expect.poll(() => traffic.lost(), { timeout: 30_000 }).toEqual([]);
  say(`${String(traffic.writes)} writes acknowledged; during each reboot: ${out.counts.join(', ')}`);
  expect(out.counts.map((count) => count > 0)).toEqual([true, true, true, true, true, true]);
  expect(await owner.drift()).toBe('nothing');
}, 2_400_000);
