import { DescribeInstancesCommand, TerminateInstancesCommand, type EC2Client } from '@aws-sdk/client-ec2';
import { poll } from '@moult/aws/internal';
import { settleMs } from './settled.js';

/** How long to wait for an instance's termination (ms). It can take minutes, and the build's security group cannot be deleted before. */
const terminateMs = 600_000;

/** How long a failing TerminateInstances call is retried before the error counts as permanent (ms). */
const retryMs = 60_000;

/** Terminates an instance and waits until it is gone. An instance that EC2 does not list for several seconds counts as gone. */
export async function terminate(ec2: EC2Client, instanceId: string): Promise<void> {
  if (!(await requestTermination(ec2, instanceId))) return;
  await poll(
    async (abortSignal) => {
      const state = await readInstanceState(ec2, instanceId, abortSignal);
      return state === 'terminated' || state === 'absent'
        ? { kind: 'done', value: undefined }
        : { kind: 'not-yet', because: `it is ${state}` };
    },
    { what: `the termination of ${instanceId}`, everyMs: 200, deadlineMs: terminateMs },
  );
}

/**
 * Requests termination and returns whether EC2 knew the instance. NotFound is retried, because a new instance may not be visible yet and an
 * interrupted build would leave it running (https://docs.aws.amazon.com/ec2/latest/devguide/eventual-consistency.html).
 */
async function requestTermination(ec2: EC2Client, instanceId: string): Promise<boolean> {
  const begun = performance.now();
  return poll(
    async () => {
      try {
        await ec2.send(new TerminateInstancesCommand({ InstanceIds: [instanceId] }));
        return { kind: 'done', value: true };
      } catch (error) {
        if (!(error instanceof Error && error.name === 'InvalidInstanceID.NotFound')) throw error;
        return performance.now() - begun < settleMs
          ? { kind: 'not-yet', because: 'EC2 does not know it' }
          : { kind: 'done', value: false };
      }
    },
    { what: `EC2 to terminate ${instanceId}`, everyMs: 500, deadlineMs: retryMs },
  );
}

/** Returns the instance's state name, or `absent` if EC2 does not list it. */
export async function readInstanceState(
  ec2: EC2Client,
  id: string,
  abortSignal: AbortSignal,
): Promise<string> {
  try {
    const { Reservations = [] } = await ec2.send(new DescribeInstancesCommand({ InstanceIds: [id] }), {
      abortSignal,
    });
    return Reservations[0]?.Instances?.[0]?.State?.Name ?? 'absent';
  } catch (error) {
    if (error instanceof Error && error.name === 'InvalidInstanceID.NotFound') return 'absent';
    throw error;
  }
}
