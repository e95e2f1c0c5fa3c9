import { spawn } from 'node:child_process';
import { childEnvironment } from '../child-environment.js';
import type { RunOptions, RunOutcome } from '../machine/machine.js';

/** Runs the Docker CLI without a shell, streams its output and keeps the last part of it. */
export async function runDocker(
  args: readonly string[],
  options: RunOptions & { readonly input?: string | Uint8Array },
): Promise<RunOutcome & { readonly stdout: string }> {
  const { deadlineSeconds, signal, onOutput, input } = options;
  const env = childEnvironment('docker', process.env);
  const child = spawn('docker', args, { stdio: 'pipe', env, ...(signal === undefined ? {} : { signal }) });
  let tail = '';
  let stdout = '';
  const take = (text: string): void => {
    tail = (tail + text).slice(-16_384);
    onOutput?.(text);
  };
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout = (stdout + text).slice(-65_536);
    take(text);
  });
  child.stderr.setEncoding('utf8').on('data', take);
  // Ignore the broken pipe if the command exits without reading its input. Its exit status is more informative.
  child.stdin.on('error', () => undefined);
  child.stdin.end(input ?? '');
  // The flag is in an object, because TypeScript's narrowing does not see that the timer callback sets it.
  const deadline = { passed: false };
  const timer = setTimeout(() => {
    deadline.passed = true;
    child.kill('SIGKILL');
  }, deadlineSeconds * 1000);
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  }).finally(() => {
    clearTimeout(timer);
  });
  if (deadline.passed) return { ended: { kind: 'deadline', afterMs: deadlineSeconds * 1000 }, tail, stdout };
  if (code === null) return { ended: { kind: 'signalled', signal: 'SIGKILL' }, tail, stdout };
  return { ended: { kind: 'exited', code }, tail, stdout };
}
