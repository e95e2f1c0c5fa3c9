import { builtInServices } from '@moult/cli/internal';
import { createBuildSubnet, expectReason, imageStore, Laboratory } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { requireCapability, type ServiceDefinition } from '@moult/service';
import { expect, test } from 'vitest';
import { expireCertificates } from './expire-certificates.js';
import { defineSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

interface Place {
  readonly service: ServiceDefinition;
  readonly lab: Laboratory;
  readonly team: TeamFolder;
}

const kept = new Map([['moult/kept', 'from the beginning']]);
const quota = (mib: number) => `"quota-backend-bytes":${String(mib * 2 ** 20)}`;

async function write({ service, lab }: Place, values: ReadonlyMap<string, string>): Promise<void> {
  await using opened = await lab.openForObservation('dev');
  await clusterValues(service, opened.reach).write(values);
}

async function expectWritable(place: Place, after: string): Promise<void> {
  await write(place, new Map([['moult/after', after]]));
  await using opened = await place.lab.openForObservation('dev');
  expect(await clusterValues(place.service, opened.reach).missing(kept)).toEqual([]);
  process.stdout.write(`${place.service.name} has its data and accepts writes after ${after}\n`);
}

/** Fills etcd, and raises its quota. Returns the id of a backup that has the alarm. */
async function outgrowQuota(place: Place): Promise<string> {
  const { team, lab } = place;
  const large = Array.from(
    { length: 200 },
    (_, at) => [`moult/large/${String(at)}`, 'x'.repeat(200_000)] as const,
  );
  await using opened = await lab.openForObservation('dev');
  const member = await requireCapability(place.service, 'keyValue')(opened.reach, 'etcd-1');
  const fill = async () => {
    for (const [key, value] of large) await member.write(key, value, { deadlineMs: 30_000 });
  };
  await expect(fill()).rejects.toThrow('space exceeded');
  const taken = await team.moult('backup dev');
  expect(taken).toContain('NOSPACE');
  expectReason({ said: await team.moult('restore dev --yes', 4) }, 'backup-incompatible');

  await team.edit(quota(16), quota(256));
  await team.edit('"dev":{', '"dev":{"checks":{"approval":"canary"},');
  await team.moult(`build --subnet ${await createBuildSubnet(lab.clients.ec2)}`);
  expectReason({ said: await team.moult('apply dev --yes', 3) }, 'approval-required');
  await expectWritable(place, 'the first node');
  expect(await team.moult('backup dev')).not.toContain('warning');
  expectReason({ said: await team.moult('restore dev --yes', 4) }, 'under-way');
  expectReason({ said: await team.moult('rollback dev --yes', 4) }, 'setting-refused');
  await team.moult('resume dev --because approved');
  return /\d{8}-\d{6}/.exec(taken)?.[0] ?? 'none';
}

async function outliveCertificates(place: Place): Promise<void> {
  const { team, lab, service } = place;
  await expireCertificates(lab, service);
  await expect(write(place, kept)).rejects.toThrow();
  expect(await team.moult('status dev')).toMatch(/next: .*renew-certificates/);
  process.stdout.write(await team.moult('renew-certificates dev'));
  await expectWritable(place, 'the expiry');
  expect(await team.moult('status dev')).not.toContain('next:');
}

const definitions = await Promise.all(builtInServices.map((one) => one.load()));

// The rotation campaign lets the certificates of the other services expire.
test.each(
  definitions.filter(
    ({ provisioning }) => provisioning?.certificates !== undefined && provisioning.passwords === undefined,
  ),
)(
  '$name recovers from expired certificates, and from a full database if it has a quota',
  async (service) => {
    const hasQuota = service.name === 'etcd';
    await using team = await TeamFolder.withCheckout();
    await using lab = await Laboratory.open(service, 3, [], { imageStore });
    const place = { service, lab, team };
    await defineSmallCluster(team, lab, {
      name: service.name,
      settings: hasQuota ? { 'quota-backend-bytes': 16 * 2 ** 20 } : {},
    });
    await team.moult('apply dev --yes');
    await write(place, kept);
    await outliveCertificates(place);
    if (!hasQuota) return;
    await team.moult(`restore dev ${await outgrowQuota(place)} --yes`);
    await expectWritable(place, 'the restore');
  },
  2_400_000,
);
