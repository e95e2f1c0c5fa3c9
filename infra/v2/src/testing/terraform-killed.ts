import { setTimeout as sleep } from 'node:timers/promises';
import type { Child, Laboratory, CommandEnd } from '@moult/laboratory';
import { killTerraform, terraformRuns } from './processes.js';

/** When to kill a command's Terraform, and whether to kill the command too. */
interface TerraformDeath {
  /** The Terraform subcommand to kill. */
  readonly at: 'init' | 'plan' | 'apply';
  /** A condition that is polled while the Terraform subcommand runs; the kill follows once it is true. By default the kill is immediate. */
  readonly isTime?: (lab: Laboratory) => Promise<boolean>;
  /** `both` also kills the command, so that it never sees Terraform exit. */
  readonly who: 'terraform' | 'both';
}

/** Runs a command and kills its Terraform. If the kill point is never reached, both run to completion. */
export async function runAndKillTerraform(
  lab: Laboratory,
  command: Parameters<Laboratory['type']>[0],
  death: TerraformDeath,
): Promise<CommandEnd> {
  let killing: Promise<void> | undefined;
  const end = await lab.type(command, {
    onLine: (line, child) => {
      if (line === 'terraform: planning') killing ??= kill(lab, child, death);
    },
  });
  await killing;
  return end;
}

async function kill(lab: Laboratory, { pid, kill: send }: Child, death: TerraformDeath): Promise<void> {
  const { at, isTime = () => Promise.resolve(true), who } = death;
  for (const until = Date.now() + 60_000; Date.now() < until;) {
    await sleep(50);
    if (!terraformRuns(pid, at) || !(await isTime(lab))) continue;
    if (who === 'both') send('SIGSTOP');
    const isKilled = killTerraform(pid);
    // Kill the frozen Moult command only if Terraform was killed. If Terraform had already exited by itself, resume the command, whose
    // result then shows that the kill came too late.
    if (who === 'both') send(isKilled ? 'SIGKILL' : 'SIGCONT');
    return;
  }
}
