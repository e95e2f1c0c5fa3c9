import { DescribeInstancesCommand, type EC2Client } from '@aws-sdk/client-ec2';
import { poll } from '@moult/aws/internal';

/** The IP addresses of an instance. */
export interface InstanceAddresses {
  readonly private: string;
  readonly public: string | null;
}

/** Timeout (ms) for a launched instance to run, sufficient on a busy host. */
const runningMs = 120_000;

/**
 * Waits until EC2 reports an instance as running, and returns its addresses. A new instance may have booted while EC2 still denies that it
 * exists, and it gets its public address and accepts volumes only once it is running.
 */
export function awaitAddresses(ec2: EC2Client, id: string): Promise<InstanceAddresses> {
  return poll<InstanceAddresses>(
    async () => {
      const { Reservations } = await ec2.send(new DescribeInstancesCommand({ InstanceIds: [id] }));
      const { State, PrivateIpAddress, PublicIpAddress = null } = Reservations?.[0]?.Instances?.[0] ?? {};
      return State?.Name === 'running' && PrivateIpAddress !== undefined
        ? { kind: 'done', value: { private: PrivateIpAddress, public: PublicIpAddress } }
        : { kind: 'not-yet', because: `it is ${State?.Name ?? 'not listed'}` };
    },
    { what: `${id} to run`, everyMs: 300, deadlineMs: runningMs },
  );
}
