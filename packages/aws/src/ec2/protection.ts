import {
  DescribeInstanceAttributeCommand,
  type DescribeInstanceAttributeCommandOutput,
  type EC2Client,
} from '@aws-sdk/client-ec2';

/** An instance's termination and stop protection. A value that cannot be read is omitted, and does not block a run. */
export interface Protection {
  /** Termination protection. */
  readonly protection?: 'on' | 'off';
  /** Stop protection, which also prevents termination (EC2 user guide, "Enable stop protection for your EC2 instances"). */
  readonly stopProtection?: 'on' | 'off';
}

/** The protection of each of these instances, by id. */
export async function readProtection(
  ec2: EC2Client,
  instances: readonly string[],
): Promise<ReadonlyMap<string, Protection>> {
  const ask = async (
    InstanceId: string,
    Attribute: 'disableApiTermination' | 'disableApiStop',
  ): Promise<DescribeInstanceAttributeCommandOutput | null> =>
    ec2.send(new DescribeInstanceAttributeCommand({ InstanceId, Attribute })).catch(() => null);
  const read = instances.map(async (id): Promise<readonly [string, Protection]> => {
    const [ending, stopping] = await Promise.all([
      ask(id, 'disableApiTermination'),
      ask(id, 'disableApiStop'),
    ]);
    const protection = switched(ending?.DisableApiTermination?.Value);
    const stopProtection = switched(stopping?.DisableApiStop?.Value);
    return [
      id,
      {
        ...(protection === undefined ? {} : { protection }),
        ...(stopProtection === undefined ? {} : { stopProtection }),
      },
    ];
  });
  return new Map(await Promise.all(read));
}

function switched(value: boolean | undefined): 'on' | 'off' | undefined {
  if (value === undefined) return undefined;
  return value ? 'on' : 'off';
}
