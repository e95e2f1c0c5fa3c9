import { type Command, CommanderError } from 'commander';

/** Runs a command line and returns its exit code. An error is printed as a message with a next step. */
export async function runProgram(
  build: (ended: (code: number) => void) => Command,
  args: readonly string[],
): Promise<number> {
  let code = 0;
  const command = build((ended) => (code = ended)).exitOverride();
  for (const sub of command.commands) sub.exitOverride();
  try {
    await command.parseAsync([...args], { from: 'user' });
    return code;
  } catch (error) {
    // Commander has already printed the error.
    if (error instanceof CommanderError) return error.exitCode;
    // Loaded on demand, to keep `--help` fast.
    const { sayError } = await import('./error-report.js');
    return sayError(error);
  }
}
