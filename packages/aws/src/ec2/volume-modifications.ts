import { type EC2Client, paginateDescribeVolumesModifications } from '@aws-sdk/client-ec2';

/** A modification of a volume that has not completed. */
export interface UnfinishedModification {
  readonly volume: string;
  readonly state: 'modifying' | 'optimizing';
  readonly percent: number;
}

/**
 * The unfinished modifications of these volumes, during which EC2 refuses another. `denied` if the caller may not read them, as with the
 * policies of earlier versions. https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_ModifyVolume.html
 */
export async function listVolumeModifications(
  ec2: EC2Client,
  volumes: readonly string[],
): Promise<readonly UnfinishedModification[] | 'denied'> {
  if (volumes.length === 0) return [];
  // A filter is used, because `VolumeIds` fails for a volume that was never modified.
  const Filters = [{ Name: 'volume-id', Values: [...volumes] }];
  const found: UnfinishedModification[] = [];
  try {
    for await (const page of paginateDescribeVolumesModifications({ client: ec2 }, { Filters }))
      for (const { VolumeId = '', ModificationState: state, Progress = 0 } of page.VolumesModifications ?? [])
        if (state === 'modifying' || state === 'optimizing')
          found.push({ volume: VolumeId, state, percent: Progress });
  } catch (error) {
    if (error instanceof Error && error.name === 'UnauthorizedOperation') return 'denied';
    throw error;
  }
  return found;
}
