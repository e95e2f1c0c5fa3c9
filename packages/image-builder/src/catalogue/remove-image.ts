import {
  DeleteSnapshotCommand,
  DeregisterImageCommand,
  DescribeImagesCommand,
  type EC2Client,
} from '@aws-sdk/client-ec2';
import { DeadlinePassed, poll } from '@moult/aws/internal';

/** Returns the ids of an image's snapshots, or none if EC2 does not list the image. */
export async function listImageSnapshotIds(ec2: EC2Client, imageId: string): Promise<string[]> {
  const { Images = [] } = await ec2.send(new DescribeImagesCommand({ ImageIds: [imageId] }));
  return Images.flatMap(({ BlockDeviceMappings = [] }) => BlockDeviceMappings).flatMap(
    ({ Ebs }) => Ebs?.SnapshotId ?? [],
  );
}

/** How long to wait for a new image to become visible. AWS documents no upper bound; seconds are typical. */
const visibilityMs = 60_000;

/**
 * Deregisters an image and deletes its snapshots, which EC2 does not do by itself. It first waits for the image to list its snapshots,
 * because an interrupted build removes an image just after creating it. After `withinMs` the image is deregistered anyway; the next build
 * or `prune` finds the snapshots by their tags.
 */
export async function removeImage(
  ec2: EC2Client,
  imageId: string,
  withinMs: number = visibilityMs,
): Promise<void> {
  const snapshots = await waitForSnapshotIds(ec2, imageId, withinMs);
  await ec2.send(new DeregisterImageCommand({ ImageId: imageId }));
  for (const SnapshotId of snapshots) {
    // The snapshot remains in use until the deregistration has propagated.
    await poll(
      async () => {
        await ec2.send(new DeleteSnapshotCommand({ SnapshotId })).catch((error: unknown) => {
          if (!(error instanceof Error && error.name === 'InvalidSnapshot.NotFound')) throw error;
        });
        return { kind: 'done', value: undefined };
      },
      { what: `the removal of ${SnapshotId}`, everyMs: 500, deadlineMs: 120_000 },
    );
  }
}

async function waitForSnapshotIds(ec2: EC2Client, imageId: string, deadlineMs: number): Promise<string[]> {
  try {
    return await poll(
      async () => {
        const behind = await listImageSnapshotIds(ec2, imageId);
        return behind.length > 0
          ? { kind: 'done', value: behind }
          : { kind: 'not-yet', because: 'EC2 does not list its snapshots yet' };
      },
      { what: `the image ${imageId}, to remove it`, everyMs: 500, deadlineMs },
    );
  } catch (error) {
    if (error instanceof DeadlinePassed) return [];
    throw error;
  }
}
