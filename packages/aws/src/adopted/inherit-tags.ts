import { CreateTagsCommand, DescribeSnapshotsCommand } from '@aws-sdk/client-ec2';
import type { Call } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { fenced } from '../calls/fence.js';
import { ownerFilters } from '../ec2/cluster.js';
import { describeInstances } from '../ec2/instance.js';
import type { Ec2Parts } from '../ec2/machines.js';
import { tagKeys, tagOf, toTags } from '../ec2/tags.js';
import { describeVolume, type VolumeFacts } from '../ec2/volume.js';

const snapshotsSchema = z.array(
  z.object({ Tags: z.array(z.object({ Key: z.string(), Value: z.string().default('') })).default([]) }),
);

/** Tags that Moult adds to an old root volume just before deleting it. They are not copied. */
const ours: ReadonlySet<string> = new Set([tagKeys.environment, tagKeys.cluster]);

/**
 * Copies the old root volume's tags to the instance's new one. EC2 creates it without tags, which Terraform would report as drift. The
 * instance is identified by a tag on Moult's snapshot of the old volume.
 */
export async function inheritTags(
  { ec2, ec2Reads, site, now }: Ec2Parts,
  old: VolumeFacts,
  call: Call,
): Promise<void> {
  const own = old.tags.filter(({ Key = '' }) => !Key.startsWith('aws:') && !ours.has(Key));
  if (own.length === 0) return;
  const { Snapshots = [] } = await ec2Reads.send(
    new DescribeSnapshotsCommand({
      OwnerIds: ['self'],
      Filters: [...ownerFilters(site), { Name: 'volume-id', Values: [old.id] }],
    }),
  );
  const [instance] = snapshotsSchema
    .parse(Snapshots)
    .flatMap(({ Tags }) => tagOf(Tags, tagKeys.instance) ?? []);
  if (instance === undefined) return;
  const which = { Filters: [{ Name: 'instance-id', Values: [instance] }] };
  const [root] = (await describeInstances(ec2Reads, which)).map((facts) => facts.root);
  if (root === undefined) return;
  const { tags } = await describeVolume(ec2Reads, root);
  const missing = own.filter(({ Key = '' }) => tagOf(tags, Key) === undefined);
  if (missing.length === 0) return;
  const wanted = toTags(Object.fromEntries(missing.map(({ Key = '', Value = '' }) => [Key, Value])));
  await ec2.send(fenced(new CreateTagsCommand({ Resources: [root], Tags: wanted }), call, now));
}
