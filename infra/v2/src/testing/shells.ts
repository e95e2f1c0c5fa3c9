import type { SshPool } from '@moult/aws';

/** Timeout for connecting to an instance and for each script (ms). */
const waitMs = 30_000;

/** Output limit, above the size of an instance's system log after an hour. */
const keepBytes = 16 * 1024 * 1024;

/** Runs a shell script on an instance, and returns its output. */
export async function runOn(sshPool: SshPool, instance: string, script: string): Promise<string> {
  const session = await sshPool.open(instance, waitMs);
  return (await session.exec(script, { deadlineMs: waitMs, keepBytes })).stdout.trim();
}

/** A script that prints whether each `host:port` accepts a connection within two seconds. */
export function dialling(targets: readonly string[]): string {
  const dial = (target: string): string =>
    `timeout 2 bash -c '</dev/tcp/${target.replace(':', '/')}' 2>/dev/null`;
  return targets
    .map((target) => `${dial(target)} && echo ${target} open || echo ${target} closed`)
    .join('; ');
}
