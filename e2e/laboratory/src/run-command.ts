import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseReasons, type Reason } from '@moult/service';
import type { Moment } from './end-at.js';
import { root } from './places.js';

/** The exit code and output of a command. */
export interface CommandEnd {
  /** The command's exit code; null if a signal killed it. */
  readonly code: number | null;
  readonly said: string;
  readonly data: string;
  /** The reason codes that the command printed. */
  readonly reasons: readonly Reason[];
}

/** A running command. */
export interface Child {
  readonly pid: number;
  readonly kill: (signal: NodeJS.Signals) => void;
}

/** Ways to observe or interrupt a running command. */
export interface Interference {
  /** Called with each line of standard error. */
  readonly onLine?: (line: string, child: Child) => void;
  /** The command is killed with SIGKILL at the first line that matches. */
  readonly killedAt?: RegExp;
  /** The journal write at which the command kills or freezes itself. */
  readonly endsAt?: Moment;
  /** The command's working folder. Default: the checkout. */
  readonly folder?: string;
}

/** The path of the module that kills a command at a journal write. It is loaded as TypeScript source, like the rest of this test package. */
const endAt = join(import.meta.dirname, 'end-at.ts');

/** The environment variables with which a Node.js program kills or freezes itself at a write of its journal. */
export function buildEndVariables(moment: Moment): Readonly<Record<string, string>> {
  const tsx = pathToFileURL(createRequire(import.meta.url).resolve('tsx')).href;
  return {
    NODE_OPTIONS: `--import ${tsx} --import ${pathToFileURL(endAt).href}`,
    MOULT_TEST_END_AT: JSON.stringify(moment),
  };
}

/** Runs a command from its compiled package, as a user would. */
export function runCommand(
  [script, ...rest]: readonly [script: string, ...string[]],
  env: Readonly<Record<string, string>>,
  interference: Interference = {},
): Promise<CommandEnd> {
  const { endsAt } = interference;
  const variables = { ...env, ...(endsAt && buildEndVariables(endsAt)) };
  return runToEnd([process.execPath, join(root, script), ...rest], variables, interference);
}

/** Runs a line unchanged in a shell, such as a command's `next:` hint. */
export function runShellLine(line: string, env: Readonly<Record<string, string>>): Promise<CommandEnd> {
  return runToEnd(['sh', '-c', line], env, {});
}

async function runToEnd(
  [program, ...args]: readonly [program: string, ...string[]],
  env: Readonly<Record<string, string | undefined>>,
  { onLine, killedAt, folder = root }: Omit<Interference, 'endsAt'>,
): Promise<CommandEnd> {
  const child = spawn(program, args, {
    cwd: folder,
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let [said, data, open] = ['', '', ''];
  child.stdout.setEncoding('utf8').on('data', (text: string) => (data += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    said += text;
    const lines = (open + text).split('\n');
    open = lines.pop() ?? '';
    for (const line of lines) {
      if (killedAt?.test(line) === true) child.kill('SIGKILL');
      onLine?.(line, { pid: child.pid ?? 0, kill: (signal) => void child.kill(signal) });
    }
  });
  const code = await new Promise<number | null>((done) => child.once('close', (status) => done(status)));
  return { code, said, data, reasons: parseReasons(said) };
}
