import { DescribeSnapshotsCommand, DescribeVolumesCommand } from '@aws-sdk/client-ec2';
import { ClusterSecrets, removeResource } from '@moult/aws/internal';
import { builtInServices } from '@moult/cli/internal';
import { expectReason, imageStore, Laboratory, phrases } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import type { ServiceDefinition } from '@moult/service';
import { expect, test } from 'vitest';
import { commandsOf, createSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

const fromGuide = await commandsOf('restore.md');
const fromBackupGuide = await commandsOf('back-up.md');
const exampleId = '20270102-030405';

const valuesOf = (name: string) =>
  new Map(Array.from({ length: 10 }, (_, at) => [`moult/${name}/${String(at)}`, name]));

interface Place {
  readonly service: ServiceDefinition;
  readonly lab: Laboratory;
  readonly team: TeamFolder;
}

async function write({ service, lab }: Place, name: string, environment = 'dev'): Promise<void> {
  await using opened = await lab.openForObservation(environment);
  await clusterValues(service, opened.reach).write(valuesOf(name));
}

/** Expects that every member has the values named `kept` and lacks those named `lost`, and that the cluster accepts writes. */
async function expectData(place: Place, [kept, lost]: [string, string], environment = 'dev'): Promise<void> {
  await using opened = await place.lab.openForObservation(environment);
  const members = clusterValues(place.service, opened.reach);
  expect(await members.missing(valuesOf(kept))).toEqual([]);
  for (const key of valuesOf(lost)) expect(await members.missing(new Map([key]))).toHaveLength(3);
  await write(place, 'probe', environment);
  expect(await place.team.moult(`status ${environment}`)).not.toContain('next:');
  const Filters = [{ Name: 'tag-key', Values: ['moult:source-for'] }];
  const { Volumes = [] } = await place.lab.clients.ec2.send(new DescribeVolumesCommand({ Filters }));
  expect(Volumes.filter(({ State }) => State !== 'deleting')).toEqual([]);
  process.stdout.write(`${place.service.name}: ${environment} has "${kept}" and not "${lost}"\n`);
}

async function archiveModes({ lab }: Place): Promise<readonly string[]> {
  const show =
    "cd /; sudo -u postgres psql -h /run/postgres -Atc 'show archive_mode'; ! grep archive_mode /var/lib/moult/data/postgres/17/postgresql.auto.conf";
  return Promise.all([1, 2, 3].map(async (at) => (await lab.root(`postgres-${String(at)}`, show)).trim()));
}

async function startArchiving(place: Place): Promise<void> {
  const patronictl = (line: string) =>
    place.lab.root('postgres-1', `cd /; sudo -u postgres patronictl -c /run/postgres/patroni.json ${line}`);
  await patronictl('edit-config --force -p archive_mode=on -p archive_command=/bin/true');
  const pending = async () => (await patronictl('list -f json')).match(/"Pending restart": "\*"/g);
  await expect.poll(pending, { timeout: 60_000 }).toHaveLength(3);
  await patronictl('restart --force postgres-17');
  expect(await archiveModes(place)).toEqual(['on', 'on', 'on']);
}

/** Simulates the loss of all instances and data volumes. Unlike `destroy`, it leaves Terraform's state, the journals and the secrets. */
async function deleteInstancesAndVolumes({ lab, service }: Place): Promise<void> {
  const volumes = await lab.volumes();
  const instances = await Promise.all([1, 2, 3].map((at) => lab.instanceOf(`${service.name}-${String(at)}`)));
  await Promise.all(instances.map((id) => removeResource(lab.clients.ec2, { kind: 'instance', id })));
  for (const id of Object.values(volumes)) await removeResource(lab.clients.ec2, { kind: 'volume', id });
}

async function afterTotalLoss(place: Place): Promise<void> {
  const { team, service } = place;
  await write(place, 'later');
  if (service.name === 'etcd') await deleteInstancesAndVolumes(place);
  else await team.moult('destroy dev --delete-data --yes');
  expectReason({ said: await team.moult(fromGuide('restore prod'), 1) }, 'confirmation-required');
  const midway = service.backup?.loader.kind === 'offline' ? phrases.memberLoaded : phrases.memberStopped;
  await team.killMoult('restore dev --yes', midway);
  expectReason({ said: await team.moult('apply dev --yes', 4) }, 'restore-unfinished');
  process.stdout.write(await team.moult('restore dev --yes'));
  await expectData(place, ['kept', 'later']);
  if (service.access !== undefined) expect(await team.moult('access dev list')).toContain('shop');
  await team.moult('plan dev');
}

async function fromCopyOfRun(place: Place): Promise<void> {
  const { team, service } = place;
  await write(place, 'before-run');
  // A run copies one node, which holds only a part of such a service's data.
  if (service.backup?.listReplicaSets !== undefined) return;
  await team.moult(`replace dev ${service.name}-2 --yes`);
  await write(place, 'after-run');
  // If the backup is the service's own snapshot, destroy the cluster first, as for one that is beyond repair. Other services are restored
  // in place.
  if (service.backup?.method === 'snapshot') await team.moult('destroy dev --yes');
  const listed = await team.moult(fromBackupGuide('backup prod list'));
  const id = [...listed.matchAll(/\d{8}-\d{6}-\w+-2/g)].at(-1)?.[0] ?? 'none';
  process.stdout.write(listed);
  process.stdout.write(
    await team.moult(`${fromGuide(`restore prod ${exampleId}`).replace(exampleId, id)} --yes`),
  );
  await expectData(place, ['before-run', 'after-run']);
}

async function intoOtherEnvironment(place: Place): Promise<void> {
  const { team, lab, service } = place;
  process.stdout.write(await team.moult(`${fromGuide('restore staging --from prod')} --yes`));
  await expectData(place, ['kept', 'before-run'], 'staging');
  const [original, copy] = await Promise.all(
    ['dev', 'staging'].map(async (environment) => {
      const secrets = new ClusterSecrets(lab.clients.ssm, { environment, cluster: service.name });
      const values = [...(await secrets.read(await secrets.list())).values()];
      return values.filter((value) => value.includes('BEGIN CERTIFICATE'));
    }),
  );
  expect(copy).not.toEqual([]);
  expect(copy?.filter((one) => original?.includes(one))).toEqual([]);
}

const definitions = await Promise.all(builtInServices.map((one) => one.load()));
const restorable = builtInServices.filter((_, at) => definitions[at]?.backup !== undefined);

test.each(restorable.map((one) => [one.name, one] as const))(
  '%s is restored after total loss, from the copy of a run, and into another environment',
  async (_, builtIn) => {
    const service = await builtIn.load();
    await using team = await TeamFolder.withCheckout();
    await using lab = await Laboratory.open(service, 3, [], { imageStore });
    const place = { service, lab, team };
    await createSmallCluster(team, lab, service.name, ['staging']);
    if (service.access !== undefined) await team.moult('access dev issue shop');
    if (service.name === 'postgres') await startArchiving(place);
    await write(place, 'kept');
    const taken = await team.moult(fromBackupGuide('backup prod'));
    expect(taken).not.toContain('warning');
    const [id = ''] = /\d{8}-\d{6}/.exec(taken) ?? [];

    await afterTotalLoss(place);
    if (service.name === 'postgres') expect(await archiveModes(place)).toEqual(['off', 'off', 'off']);
    await fromCopyOfRun(place);
    // WAL archiving must still be off now that every member has restarted since the restore.
    if (service.name === 'postgres') expect(await archiveModes(place)).toEqual(['off', 'off', 'off']);
    await intoOtherEnvironment(place);

    await team.moult(`${fromBackupGuide(`backup prod delete ${exampleId}`).replace(exampleId, id)} --yes`);
    expectReason({ said: await team.moult('restore dev --yes', 4) }, 'backup-not-found');
    const Filters = [{ Name: 'tag-key', Values: ['moult:backup'] }];
    const { Snapshots = [] } = await lab.clients.ec2.send(new DescribeSnapshotsCommand({ Filters }));
    expect(Snapshots).toEqual([]);
  },
  2_400_000,
);
