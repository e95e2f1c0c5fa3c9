import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { parseReasons, type Reason } from '@moult/cli';
import type { Moment } from './end-at.js';
import { root } from './places.js';

/** How a command ended, and everything it said. */
export interface TypedEnd {
  /** Null when it was killed. */
  readonly code: number | null;
  readonly said: string;
  readonly data: string;
  /** The reason codes that it printed. */
  readonly reasons: readonly Reason[];
}

/** A command that runs. */
export interface Child {
  readonly pid: number;
  readonly kill: (signal: NodeJS.Signals) => void;
}

/** What is done to a command while it runs. */
export interface Interference {
  /** Called with every line it says. */
  readonly onLine?: (line: string, child: Child) => void;
  /** It is killed, without a word, as soon as it says a line like this. */
  readonly killedAt?: RegExp;
  /** Where in the journal's course it ends or freezes itself. */
  readonly endsAt?: Moment;
}

/** Read from its source, as all of this package is by the tests that use it. */
const endAt = join(import.meta.dirname, 'end-at.ts');

/** Types a command line as a person would, of the packages as they are published. */
export function typed(
  [script, ...rest]: readonly [script: string, ...string[]],
  env: Readonly<Record<string, string>>,
  interference: Interference = {},
): Promise<TypedEnd> {
  const { endsAt } = interference;
  const loaded = endsAt === undefined ? [] : ['--import', 'tsx', '--import', endAt];
  const args = [...loaded, join(root, script), ...rest];
  return runToEnd(
    [process.execPath, ...args],
    { ...env, MOULT_TEST_END_AT: JSON.stringify(endsAt) },
    interference,
  );
}

/** Pastes a line into a shell as it stands, such as the one that a command has named as the next. */
export function pasted(line: string, env: Readonly<Record<string, string>>): Promise<TypedEnd> {
  return runToEnd(['sh', '-c', line], env, {});
}

async function runToEnd(
  [program, ...args]: readonly [program: string, ...string[]],
  env: Readonly<Record<string, string | undefined>>,
  { onLine, killedAt }: Omit<Interference, 'endsAt'>,
): Promise<TypedEnd> {
  const child = spawn(program, args, {
    cwd: root,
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
