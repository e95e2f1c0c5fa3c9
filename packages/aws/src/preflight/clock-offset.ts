import { GetCallerIdentityCommand, type STSClient } from '@aws-sdk/client-sts';
import { answeredAt } from '../s3/answered-at.js';

/**
 * How far the local clock is ahead of AWS's (ms), accurate to a second plus one call's latency. AWS rejects requests that are more than
 * five minutes off. https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-troubleshooting.html
 */
export async function measureClockOffset(sts: STSClient, now: () => number): Promise<number> {
  const command = new GetCallerIdentityCommand({});
  const { readAt } = answeredAt(command);
  await sts.send(command);
  return now() - readAt();
}
