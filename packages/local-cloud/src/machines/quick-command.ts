import { randomUUID } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { HostCommandFailed, runHostCommand } from './host-command.js';

/** A short-running host command: its arguments and standard input. */
interface QuickCommand {
  readonly words: readonly string[];
  readonly input: string;
}

/** A command's exit code and output. */
interface Ending {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

interface Waiting extends QuickCommand {
  readonly end: (outcome: Ending | Error) => void;
}

/** The time limit for one shell that runs a batch of host commands. They are fast, except that iptables may wait 10 s for its lock. */
const limitSeconds = 20;

/** `timeout` signals the whole process group, so that no child of the shell keeps the pipe open. */
const shell = ['timeout', '-k', '1', String(limitSeconds), 'sh', '-s'] as const;

/** Matches arguments that need no shell quoting. */
const plainWord = /^[\w./:-]+$/;

const waiting: Waiting[] = [];
let isRunning = false;

/**
 * Runs a short command like {@link runHostCommand}, but batches concurrent calls into one shell. Each fork blocks this process while its page
 * tables are copied (3 ms at 110 MB, 20 ms at 410 MB), and the commands would wait for each other's locks anyway.
 */
export async function runQuickCommand(file: string, args: readonly string[], input = ''): Promise<string> {
  const words = [file, ...args];
  const odd = words.find((word) => !plainWord.test(word));
  if (odd !== undefined) throw new Error(`"${odd}" is no plain word of a quick command.`);
  const ending = await new Promise<Ending>((resolve, reject) => {
    const end = (outcome: Ending | Error) => (outcome instanceof Error ? reject(outcome) : resolve(outcome));
    waiting.push({ words, input, end });
    if (!isRunning) void runAll();
  });
  if (ending.exitCode !== 0) throw new HostCommandFailed(words.join(' '), ending);
  return ending.stdout;
}

async function runAll(): Promise<void> {
  isRunning = true;
  // Yield once, so that commands requested in the same tick join the batch.
  await setImmediate();
  while (waiting.length > 0) {
    const together = waiting.splice(0);
    const outcomes = await collectEndings(together).catch((error: unknown) =>
      together.map(() => (error instanceof Error ? error : new Error(String(error)))),
    );
    together.forEach(({ end }, index) => end(outcomes[index] ?? new Error('The shell told of no ending.')));
  }
  // Nothing was awaited since the queue (`waiting`) was found empty, so no command can be left in it.
  isRunning = false;
}

async function collectEndings(commands: readonly QuickCommand[]): Promise<Ending[]> {
  // The here-document delimiter is random, so that no input can end it early and be run as commands.
  const delimiter = `end-of-input-${randomUUID()}`;
  const [program, ...args] = shell;
  return readEndings(await runHostCommand(program, args, { input: scriptOf(commands, delimiter) }));
}

/** Builds a script that prints each command's output, exit code and stderr, each terminated by NUL. */
export function scriptOf(commands: readonly QuickCommand[], delimiter: string): string {
  const parts = commands.map(({ words, input }) => {
    const lines = input === '' || input.endsWith('\n') ? input : `${input}\n`;
    const run = `${words.join(' ')} 2>&1 1>&3 <<'${delimiter}'\n${lines}${delimiter}\n`;
    return `errors=$(${run})\nprintf '\\0%s\\0%s\\0' "$?" "$errors"\n`;
  });
  return `exec 3>&1\n${parts.join('')}`;
}

/** Parses the output of a script from {@link scriptOf}. */
export function readEndings(text: string): Ending[] {
  const fields = text.split('\0');
  const endings: Ending[] = [];
  for (let at = 0; at + 2 < fields.length; at += 3) {
    const [stdout = '', exitCode = '', stderr = ''] = fields.slice(at, at + 3);
    endings.push({ exitCode: Number(exitCode), stdout: stdout.replace(/\n$/, ''), stderr: stderr.trim() });
  }
  return endings;
}
