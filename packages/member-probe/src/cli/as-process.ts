import type { ProgramContext } from './program-context.js';

/** Runs a program with this process's arguments, streams and signals, and sets the exit code. */
export async function runAsProcess(
  run: (args: readonly string[], around: ProgramContext) => Promise<number>,
): Promise<void> {
  const stop = new AbortController();
  const interrupt = (): void => stop.abort(new Error('interrupted'));
  process.once('SIGINT', interrupt);
  process.once('SIGTERM', interrupt);
  // Stop if the reader closes the pipe, as `head` does.
  process.stdout.on('error', interrupt);
  process.exitCode = await run(process.argv.slice(2), {
    out: { write: (text) => void process.stdout.write(text), live: process.stdout.isTTY },
    err: { write: (text) => void process.stderr.write(text), live: process.stderr.isTTY },
    stop: stop.signal,
    now: Date.now,
  });
}
