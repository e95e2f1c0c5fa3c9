import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { CommandFailed } from '@moult/service';

/**
 * Runs a program at the terminal of this one, and gives its exit code as a shell does: 128 and the signal's number for one that a signal
 * has ended.
 * @throws {CommandFailed} (1) when there is no such program.
 */
export async function runInside(
  [program = '', ...args]: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): Promise<number> {
  const child = spawn(program, args, { stdio: 'inherit', env: environment });
  const pass = (signal: NodeJS.Signals): void => void child.kill(signal);
  // Ctrl-C at a terminal reaches the program without us.
  const passed = process.stdin.isTTY
    ? (['SIGTERM', 'SIGHUP'] as const)
    : (['SIGINT', 'SIGTERM', 'SIGHUP'] as const);
  for (const signal of passed) process.on(signal, pass);
  try {
    return await new Promise((resolve, reject) => {
      child.once('error', (error) =>
        reject(CommandFailed.of('program-not-started', 1, `${program} cannot be started: ${error.message}.`)),
      );
      child.once('exit', (code, signal) =>
        resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])),
      );
    });
  } finally {
    for (const signal of passed) process.off(signal, pass);
  }
}
