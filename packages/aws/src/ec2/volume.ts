import {
  paginateDescribeVolumes,
  type DescribeVolumesCommandInput,
  type EC2Client,
  type Tag,
} from '@aws-sdk/client-ec2';
import { z } from 'zod';

const volumeSchema = z.object({
  VolumeId: z.string(),
  AvailabilityZone: z.string(),
  SnapshotId: z.string().default(''),
  MultiAttachEnabled: z.boolean().default(false),
  Attachments: z
    .array(
      z.object({
        InstanceId: z.string(),
        State: z.enum(['attaching', 'attached', 'detaching', 'detached', 'busy']),
      }),
    )
    .default([]),
  Tags: z.array(z.object({ Key: z.string(), Value: z.string().default('') })).default([]),
});

/** The validated description of an EBS volume. */
export interface VolumeFacts {
  readonly id: string;
  readonly zone: string;
  readonly attachment:
    | { readonly kind: 'free' }
    | { readonly kind: 'attached' | 'attaching' | 'detaching'; readonly instance: string };
  /** Whether the volume has Multi-Attach enabled, so that EC2 would attach it to a second instance. Default: false. */
  readonly multiAttach?: boolean;
  /** The snapshot that the volume was created from, if any. */
  readonly snapshot?: string;
  readonly tags: readonly Tag[];
}

/** Parses one volume from an EC2 response. Throws an Error that names any missing field. */
function parseVolume(raw: unknown): VolumeFacts {
  const parsed = volumeSchema.safeParse(raw);
  if (!parsed.success)
    throw new Error(`EC2 returned an unexpected description of a volume: ${z.prettifyError(parsed.error)}`);
  const { VolumeId: id, AvailabilityZone: zone, Attachments, Tags: tags, SnapshotId: snapshot } = parsed.data;
  const facts = {
    id,
    zone,
    multiAttach: parsed.data.MultiAttachEnabled,
    tags,
    ...(snapshot === '' ? {} : { snapshot }),
  };
  const held = Attachments.find((one) => one.State !== 'detached');
  if (held === undefined) return { ...facts, attachment: { kind: 'free' } };
  // "busy" means that the volume is still mounted, so the requested detach has not finished.
  const kind = held.State === 'attached' || held.State === 'attaching' ? held.State : 'detaching';
  return { ...facts, attachment: { kind, instance: held.InstanceId } };
}

/** Describes all volumes that match the filters, across all pages. */
export async function describeVolumes(
  ec2: EC2Client,
  which: Pick<DescribeVolumesCommandInput, 'Filters'>,
): Promise<readonly VolumeFacts[]> {
  const found: VolumeFacts[] = [];
  for await (const page of paginateDescribeVolumes({ client: ec2, pageSize: 500 }, which)) {
    found.push(...(page.Volumes ?? []).map(parseVolume));
  }
  return found;
}

/** Describes one volume. Rejects with `InvalidVolume.NotFound` if it is not visible. */
export async function describeVolume(ec2: EC2Client, id: string): Promise<VolumeFacts> {
  const [one] = await describeVolumes(ec2, { Filters: [{ Name: 'volume-id', Values: [id] }] });
  if (one !== undefined) return one;
  throw Object.assign(new Error(`${id} is not visible`), { name: 'InvalidVolume.NotFound' });
}
