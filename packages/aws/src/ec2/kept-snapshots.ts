import { type EC2Client, paginateDescribeSnapshots } from '@aws-sdk/client-ec2';
import { z } from 'zod';
import { tagKeys, tagOf } from './tags.js';

/** A volume's snapshot that was taken before its node was replaced. */
export interface KeptSnapshot {
  readonly id: string;
  readonly environment: string;
  readonly node: string;
  /** The hash of the plan whose run took the snapshot. */
  readonly plan: string;
  /** The end of the snapshot's retention (ms since the epoch); null if the tag is missing or invalid. */
  readonly keepUntil: number | null;
}

const schema = z.object({
  SnapshotId: z.string(),
  Tags: z.array(z.object({ Key: z.string(), Value: z.string().default('') })).default([]),
});

/** Lists a cluster's snapshots that have a plan tag, in one environment or in all (`null`). `volumes` restricts the list to those volumes. */
export async function listKeptSnapshots(
  ec2: EC2Client,
  {
    environment,
    cluster,
    volumes,
  }: { readonly environment: string | null; readonly cluster: string; readonly volumes?: readonly string[] },
): Promise<readonly KeptSnapshot[]> {
  const found: KeptSnapshot[] = [];
  const Filters = [
    { Name: 'tag-key', Values: [tagKeys.plan] },
    { Name: `tag:${tagKeys.cluster}`, Values: [cluster] },
    ...(environment === null ? [] : [{ Name: `tag:${tagKeys.environment}`, Values: [environment] }]),
    ...(volumes === undefined ? [] : [{ Name: 'volume-id', Values: [...volumes] }]),
  ];
  for await (const page of paginateDescribeSnapshots({ client: ec2 }, { OwnerIds: ['self'], Filters })) {
    found.push(...(page.Snapshots ?? []).flatMap(parse));
  }
  return found;
}

function parse(raw: unknown): KeptSnapshot[] {
  const parsed = schema.safeParse(raw);
  if (!parsed.success)
    throw new Error(`EC2 returned an unexpected description of a snapshot: ${z.prettifyError(parsed.error)}`);
  const { SnapshotId: id, Tags } = parsed.data;
  const [environment, plan] = [tagOf(Tags, tagKeys.environment), tagOf(Tags, tagKeys.plan)];
  if (environment === undefined || plan === undefined) return [];
  const ends = Date.parse(tagOf(Tags, tagKeys.keepUntil) ?? '');
  const keepUntil = Number.isNaN(ends) ? null : ends;
  return [{ id, environment, plan, keepUntil, node: tagOf(Tags, tagKeys.node) ?? 'unknown' }];
}
