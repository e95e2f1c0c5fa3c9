import { setTimeout as sleep } from 'node:timers/promises';
import type { Child, Laboratory, TypedEnd } from '@moult/laboratory';
import { killTerraform, terraformRuns } from './processes.js';

/** When a command loses its Terraform, and who dies. */
interface TerraformDeath {
  /** What Terraform must be at. */
  readonly at: 'init' | 'plan' | 'apply';
  /** Asked again and again from then on; at once unless given. */
  readonly isTime?: (lab: Laboratory) => Promise<boolean>;
  /** `both`: the command dies with its Terraform and never hears of its end. */
  readonly who: 'terraform' | 'both';
}

/** Types a command whose Terraform is killed. One that is never at what it is to die at lives, and the command with it. */
export async function typedWithTerraformKilled(
  lab: Laboratory,
  command: Parameters<Laboratory['type']>[0],
  death: TerraformDeath,
): Promise<TypedEnd> {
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
    // One that has ended by itself meanwhile was not killed: then the command goes on, and its end says so.
    if (who === 'both') send(isKilled ? 'SIGKILL' : 'SIGCONT');
    return;
  }
}
