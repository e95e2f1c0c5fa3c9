import { GetConsoleOutputCommand, type EC2Client } from '@aws-sdk/client-ec2';
import type { HostKey } from '../ssh/host-key.js';
import { isFatalAwsError } from '../wait/fatal.js';
import { DeadlinePassed, poll } from '../wait/poll.js';
import { hostKeysInConsole } from './host-keys.js';

/** EC2 returns the last 64 KiB (AWS, "Instance console output"). If an endpoint returns more, only the end is used. */
const longestConsole = 1024 * 1024;

/**
 * Waits until an instance's console shows its SSH host keys. It requests the `Latest` output, which only Nitro types support; on others the
 * output arrives minutes late (https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_GetConsoleOutput.html). Throws `DeadlinePassed`
 * if no keys appear, and fails immediately if the type does not support it.
 */
export async function readHostKeys(
  ec2: EC2Client,
  instanceId: string,
  polling: {
    readonly deadlineMs: number;
    readonly everyMs?: number;
    readonly signal?: AbortSignal | undefined;
    /** Called with the reason after every unsuccessful attempt. */
    readonly tell?: ((seen: string) => void) | undefined;
  },
): Promise<readonly HostKey[]> {
  return poll(
    async (abortSignal) => {
      const console = await readConsole(ec2, instanceId, abortSignal);
      const keys = hostKeysInConsole(console);
      return keys.length > 0
        ? { kind: 'done', value: keys }
        : { kind: 'not-yet', because: `no complete block of SSH host keys on ${lastOf(console)}` };
    },
    {
      what: `the SSH host keys on the console of ${instanceId}`,
      everyMs: polling.everyMs ?? 1000,
      deadlineMs: polling.deadlineMs,
      signal: polling.signal,
      tell: polling.tell,
      isFatal: isWithoutConsole,
    },
  ).catch((error: unknown) => {
    // cloud-init writes the keys only to /dev/console, which is the last console on the kernel's command line.
    if (error instanceof DeadlinePassed)
      error.message +=
        ' If the machine has booted, check that console=ttyS0 is the last console= on its kernel command line.';
    throw error;
  });
}

/**
 * Reads the host keys from the console of a long-running instance, without waiting for them. The result is empty if later output has
 * displaced them.
 */
export function readConsoleHostKeys(
  ec2: EC2Client,
  instanceId: string,
  polling: { readonly deadlineMs: number; readonly signal?: AbortSignal | undefined },
): Promise<readonly HostKey[]> {
  return poll(
    async (abortSignal) => ({
      kind: 'done',
      value: hostKeysInConsole(await readConsole(ec2, instanceId, abortSignal)),
    }),
    { ...polling, what: `the console of ${instanceId}`, everyMs: 1_000, isFatal: isWithoutConsole },
  );
}

async function readConsole(ec2: EC2Client, instanceId: string, abortSignal: AbortSignal): Promise<string> {
  const call = new GetConsoleOutputCommand({ InstanceId: instanceId, Latest: true });
  const { Output = '' } = await ec2.send(call, { abortSignal });
  return Buffer.from(Output, 'base64').subarray(-longestConsole).toString('utf8');
}

function isWithoutConsole(error: unknown): boolean {
  return isFatalAwsError(error) || (error instanceof Error && error.name === 'UnsupportedOperation');
}

/** Describes the console by its last line, which shows where a failed boot is stuck. */
function lastOf(console: string): string {
  const last = (console.trim().split('\n').at(-1) ?? '').replaceAll(/[^\x20-\x7e]/g, '').slice(0, 200);
  return last === '' ? 'the console, which is empty' : `the console, which ends with "${last}"`;
}
