import { readdirSync, readFileSync } from 'node:fs';

/** The living children of a process, from /proc (Linux). */
function childrenOf(pid: number): readonly number[] {
  const tasks = `/proc/${String(pid)}/task`;
  try {
    return readdirSync(tasks).flatMap((task) =>
      readFileSync(`${tasks}/${task}/children`, 'utf8').split(' ').filter(Boolean).map(Number),
    );
  } catch {
    return [];
  }
}

/** Kills a command's Terraform and its providers with SIGKILL; false if none is running. */
export function killTerraform(command: number): boolean {
  const terraforms = childrenOf(command).filter(isTerraform);
  for (const pid of terraforms) {
    const providers = childrenOf(pid);
    for (const one of [pid, ...providers]) process.kill(one, 'SIGKILL');
  }
  return terraforms.length > 0;
}

/** Whether a command is running Terraform with this subcommand, such as `plan`. */
export function terraformRuns(command: number, work: string): boolean {
  return childrenOf(command).some((pid) => isTerraform(pid) && argumentsOf(pid)[1] === work);
}

function isTerraform(pid: number): boolean {
  return argumentsOf(pid)[0]?.endsWith('terraform') === true;
}

/** A process's command-line arguments; empty if it has exited. */
function argumentsOf(pid: number): readonly string[] {
  try {
    return readFileSync(`/proc/${String(pid)}/cmdline`, 'utf8').split('\0');
  } catch {
    return [];
  }
}
