import {
  DescribeInstanceStatusCommand,
  DescribeVolumeStatusCommand,
  type EC2Client,
  type InstanceStatus,
  type VolumeStatusItem,
} from '@aws-sdk/client-ec2';

/** A failed status check or an event that EC2 reports for an instance or a volume. */
export interface Ec2Finding {
  /** The id of the instance or the volume. */
  readonly resource: string;
  /** `host`: a new instance avoids it. */
  readonly cause: 'host' | 'volume';
  /** A clause without a full stop. */
  readonly says: string;
}

/**
 * The failed status checks and the scheduled events of at most 100 running instances.
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeInstanceStatus.html
 */
export async function listInstanceFindings(
  ec2: EC2Client,
  ids: readonly string[],
): Promise<readonly Ec2Finding[]> {
  // Without ids, EC2 would describe every instance of the region.
  if (ids.length === 0) return [];
  const { InstanceStatuses = [] } = await ec2.send(
    new DescribeInstanceStatusCommand({ InstanceIds: [...ids] }),
  );
  return InstanceStatuses.flatMap(judgeInstance);
}

/** The failed status checks and the current and scheduled events of volumes. https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeVolumeStatus.html */
export async function listVolumeFindings(
  ec2: EC2Client,
  ids: readonly string[],
): Promise<readonly Ec2Finding[]> {
  if (ids.length === 0) return [];
  const { VolumeStatuses = [] } = await ec2.send(new DescribeVolumeStatusCommand({ VolumeIds: [...ids] }));
  return VolumeStatuses.flatMap(judgeVolume);
}

function judgeInstance({
  InstanceId: resource = '',
  Events = [],
  ...status
}: InstanceStatus): readonly Ec2Finding[] {
  const checks = [
    ['system', status.SystemStatus, 'host'],
    ['instance', status.InstanceStatus, 'host'],
    ['attached EBS', status.AttachedEbsStatus, 'volume'],
  ] as const;
  const failed = checks.flatMap(([name, check, cause]) =>
    check?.Status === 'impaired' ? [{ resource, cause, says: `fails the ${name} status check` }] : [],
  );
  // EC2 keeps listing an event for up to a week after it has ended, and marks that only in its description.
  const scheduled = Events.filter(
    ({ Description = '' }) => !/^\[(Completed|Canceled)\]/.test(Description),
  ).map(({ Code = 'an event', NotBefore }): Ec2Finding => ({
    resource,
    cause: 'host',
    says: `is scheduled for ${Code}${NotBefore === undefined ? '' : ` from ${NotBefore.toISOString()}`}`,
  }));
  return [...failed, ...scheduled];
}

/** `insufficient-data` only means that the checks are still running. */
function judgeVolume({
  VolumeId: resource = '',
  VolumeStatus,
  Events = [],
}: VolumeStatusItem): readonly Ec2Finding[] {
  const { Status = 'ok', Details = [] } = VolumeStatus ?? {};
  const details = Details.filter(({ Name }) => Name !== 'initialization-state').map(
    ({ Name = '', Status: value = '' }) => `${Name}: ${value}`,
  );
  const failed = ['impaired', 'warning'].includes(Status)
    ? [`has the status ${Status} (${details.join(', ')})`]
    : [];
  const events = Events.filter(
    ({ NotAfter }) => NotAfter === undefined || NotAfter.getTime() > Date.now(),
  ).map(({ EventType = 'unknown' }) => `has the event ${EventType}`);
  return [...failed, ...events].map((says) => ({ resource, cause: 'volume', says }));
}
