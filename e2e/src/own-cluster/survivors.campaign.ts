import { setTimeout as sleep } from 'node:timers/promises';
import { removeResource } from '@moult/aws/internal';
import { builtInServices } from '@moult/cli/internal';
import { expectReason, imageStore, Laboratory, phrases } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { requireCapability, type ServiceDefinition } from '@moult/service';
import { expect, test } from 'vitest';
import { commandsOf, createSmallCluster, defineSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

const recover = `${(await commandsOf('recover-from-a-survivor.md'))('restore prod --from-survivor')} --yes`;
const data = '/var/lib/moult/data';
const services = await Promise.all(builtInServices.map((one) => one.load()));
const recoverable = services.filter(({ backup }) => backup?.readPosition !== undefined);

interface Place {
  readonly service: ServiceDefinition;
  readonly lab: Laboratory;
  readonly team: TeamFolder;
}

const log = (text: string) => process.stdout.write(`${new Date().toISOString()} ${text}\n`);

async function write({ service, lab }: Place, name: string) {
  await using opened = await lab.openForObservation();
  const values = new Map(Array.from({ length: 10 }, (_, at) => [`moult/${name}/${String(at)}`, name]));
  await clusterValues(service, opened.reach).write(values);
  return values;
}

async function findMissing({ service, lab }: Place, values: ReadonlyMap<string, string>, node?: string) {
  await using opened = await lab.openForObservation();
  if (node === undefined) return await clusterValues(service, opened.reach).missing(values);
  return await (await requireCapability(service, 'keyValue')(opened.reach, node)).missing(values);
}

/** Keeps writing, and collects the acknowledged values. */
async function startTraffic({ service, lab }: Place) {
  const opened = await lab.openForObservation();
  const members = clusterValues(service, opened.reach);
  const acknowledged: [string, string][] = [];
  const stopping = new AbortController();
  const running = (async () => {
    for (let count = 0; !stopping.signal.aborted; count += 1) {
      const pair: [string, string] = [`moult/traffic/${String(count)}`, 'x'];
      await members.write(new Map([pair])).then(
        () => acknowledged.push(pair),
        () => sleep(1_000),
      );
      await sleep(100);
    }
    await opened[Symbol.asyncDispose]();
  })();
  const stop = () => {
    stopping.abort();
    return running;
  };
  return { acknowledged, stop, [Symbol.asyncDispose]: stop };
}

/** Kills a member without letting it flush or hand over. */
const kill = ({ name }: ServiceDefinition) =>
  `systemctl kill -s KILL ${name}; systemctl stop ${name}; systemctl stop etcd 2>/dev/null || :`;

function emptyData({ service, lab }: Place, node: string) {
  return lab.root(node, `${kill(service)}\nrm -rf ${data}/${service.name}/* ${data}/etcd/*`);
}

async function terminate({ lab }: Place, node: string) {
  await removeResource(lab.clients.ec2, { kind: 'instance', id: await lab.instanceOf(node) });
}

async function findFollower({ lab }: Place) {
  await using opened = await lab.openForObservation();
  let follower: string | undefined;
  const observe = async () => {
    const { members } = await opened.observationPorts.driver.look(opened.reach.nodes);
    follower = members.find(
      ({ node, answer }) => answer.kind === 'answered' && (answer.leader ?? node) !== node,
    )?.node;
    return follower;
  };
  await expect.poll(observe, { timeout: 60_000 }).toBeDefined();
  return { survivor: follower ?? '', others: opened.reach.nodes.filter((node) => node !== follower) };
}

async function loseMajority(place: Place) {
  const { lab, team } = place;
  const { survivor, others } = await findFollower(place);
  const [emptied = '', deleted = ''] = others;
  const volumes = await lab.volumes();
  await using traffic = await startTraffic(place);
  await expect.poll(() => traffic.acknowledged.length, { timeout: 120_000 }).toBeGreaterThan(30);
  const applied = new Map(traffic.acknowledged);
  await expect.poll(() => findMissing(place, applied, survivor), { timeout: 60_000 }).toEqual([]);
  await Promise.all(others.map((node) => emptyData(place, node)));
  await terminate(place, deleted);
  await removeResource(lab.clients.ec2, { kind: 'volume', id: volumes[deleted] ?? '' });
  const beforeLoss = new Map(traffic.acknowledged.splice(0));

  expect(await team.moult('status dev')).toMatch(/^next: .*moult restore dev .*--from-survivor$/m);
  log(await team.moult(recover));
  await traffic.stop();
  const kept = new Map([...applied, ...traffic.acknowledged, ...(await write(place, 'after'))]);
  await expect.poll(() => findMissing(place, kept), { timeout: 60_000 }).toEqual([]);
  const lost = await findMissing(place, beforeLoss, survivor);
  log(
    `${String(lost.length)} of ${String(beforeLoss.size)} acknowledged writes had not reached the survivor`,
  );
  expect(await lab.volumes()).toMatchObject({ [survivor]: volumes[survivor], [emptied]: volumes[emptied] });
  return applied;
}

test.each(recoverable.map((one) => [one.name, one] as const))(
  '%s is recovered from a follower, and then restored while a machine is terminated',
  async (name, service) => {
    await using team = await TeamFolder.withCheckout();
    await using lab = await Laboratory.open(service, 3, [], { imageStore });
    const place = { service, lab, team };
    await createSmallCluster(team, lab, name);
    const backedUp = await write(place, 'backup');
    expect(await team.moult('backup dev')).not.toContain('warning');
    log('created and backed up');
    const later = await loseMajority(place);

    const said = await team.disturbMoult('restore dev --yes', phrases.memberStopped, () =>
      terminate(place, `${name}-3`),
    );
    log(said);
    expect(await findMissing(place, backedUp)).toEqual([]);
    expect(await findMissing(place, later)).toHaveLength(3 * later.size);
    expect(await lab.instances()).toHaveLength(3);
    expect(await team.moult('status dev')).not.toContain('next:');
    await team.moult('plan dev');
  },
  2_400_000,
);

test.each(recoverable.filter(({ name }) => name === 'etcd'))(
  'the more advanced of two survivors of five wins despite a kill at each stage, and a former member cannot serve',
  async (service) => {
    await using team = await TeamFolder.withCheckout();
    await using lab = await Laboratory.open(service, 3, [], { imageStore });
    const place = { service, lab, team };
    await defineSmallCluster(team, lab, 'etcd');
    await team.edit('"volume":', '"nodes":5,"volume":');
    await team.moult('apply dev --yes');
    expectReason({ said: await team.moult(recover, 4) }, 'recovery-refused');
    await lab.root('etcd-1', `systemctl stop etcd; cp -a ${data}/etcd /var/tmp/former`);
    const values = await write(place, 'ahead');
    await expect.poll(() => findMissing(place, values, 'etcd-4'), { timeout: 60_000 }).toEqual([]);
    await lab.root('etcd-4', kill(service));
    await Promise.all(['etcd-2', 'etcd-3', 'etcd-5'].map((node) => emptyData(place, node)));
    await terminate(place, 'etcd-4');

    const { memberStopped, survivorRead, survivorChosen, sourceVerified, memberLoaded, backupLoaded } =
      phrases;
    for (const point of [
      memberStopped,
      survivorRead,
      survivorChosen,
      sourceVerified,
      memberLoaded,
      backupLoaded,
    ]) {
      await team.killMoult(recover, point);
      log(`killed at "${point}"`);
    }
    expectReason({ said: await team.moult('replace dev etcd-1 --yes', 4) }, 'restore-unfinished');
    log(await team.moult('restore dev --yes'));
    expect(await findMissing(place, values)).toEqual([]);

    await lab.root(
      'etcd-1',
      `systemctl stop etcd; rm -r ${data}/etcd; cp -a /var/tmp/former ${data}/etcd; systemctl start etcd`,
    );
    const readLog = () => lab.root('etcd-1', 'journalctl -u etcd -n 50 -o cat');
    await expect.poll(readLog, { timeout: 60_000, interval: 1_000 }).toMatch(/cluster ID mismatch/i);
    await using opened = await lab.openForObservation();
    const former = await requireCapability(service, 'keyValue')(opened.reach, 'etcd-1');
    await expect(former.write('moult/former', 'x')).rejects.toBeInstanceOf(Error);
    await (await requireCapability(service, 'keyValue')(opened.reach, 'etcd-2')).write('moult/current', 'x');
  },
  2_400_000,
);
