import type { NodeScript, ScriptResult } from '@moult/service';
import type { z } from 'zod';
import type { SshSession } from '../ssh/session.js';
import { quoted } from '../ssh/upload.js';

/** A script to run on an instance. The arguments must contain no secret, because they appear in the process list. */
export interface GuestQuery<Answer> {
  readonly script: string;
  readonly arguments: readonly string[];
  readonly schema: z.ZodType<Answer>;
  readonly deadlineMs: number;
}

const runningScripts = new WeakMap<SshSession, Promise<unknown>>();

/** Resolves once the scripts that a session has started so far have ended, at the latest at their deadlines. */
export async function waitForScripts(session: SshSession): Promise<void> {
  await runningScripts.get(session);
}

/** Runs a script as root. Rejects if it did not exit. */
export async function runScript(session: SshSession, script: NodeScript): Promise<ScriptResult> {
  const { text: input, arguments: words = [], deadlineMs } = script;
  // "-s" reads the script from standard input; the words after it are its arguments.
  const command = ['sudo -n sh -s --', ...words.map(quoted)].join(' ');
  if (script.onOutput !== undefined) return streamScript(session, command, script);
  const running = session.exec(command, { input, deadlineMs });
  runningScripts.set(session, Promise.allSettled([waitForScripts(session), running]));
  const { ended, stdout, stderr } = await running;
  if (ended.kind === 'exited') return { code: ended.code, stdout, stderr };
  throw new Error(`${session.target.name} did not answer (${ended.kind}): ${lastLine(stderr)}`);
}

async function streamScript(
  session: SshSession,
  command: string,
  { text: input, deadlineMs, onOutput }: NodeScript,
): Promise<ScriptResult> {
  const { name } = session.target;
  const silence = new AbortController();
  using timer = setTimeout(() => silence.abort(new Error(`${name} has stopped sending output`)), deadlineMs);
  let stderr = '';
  const ended = await session.stream?.(command, {
    input,
    signal: silence.signal,
    onOutput: (bytes, stream) => {
      timer.refresh();
      if (stream === 'stdout') return onOutput?.(bytes);
      stderr = (stderr + Buffer.from(bytes).toString()).slice(-65_536);
      return undefined;
    },
  });
  if (ended?.kind === 'exited') return { code: ended.code, stdout: '', stderr };
  throw new Error(`${name} did not answer (${ended?.kind ?? 'no stream'}): ${lastLine(stderr)}`);
}

/**
 * Runs a script as root and validates its JSON output. Throws an Error that quotes the instance if there is no valid output; the script may
 * then have run partly.
 */
export async function queryGuest<Answer>(session: SshSession, question: GuestQuery<Answer>): Promise<Answer> {
  const { script, schema, deadlineMs } = question;
  const { name } = session.target;
  const { code, stdout, stderr } = await runScript(session, {
    text: script,
    arguments: question.arguments,
    deadlineMs,
  });
  if (code !== 0) throw new Error(`${name} did not answer (exit code ${code}): ${lastLine(stderr)}`);
  let raw: unknown;
  try {
    raw = JSON.parse(stdout);
  } catch (cause) {
    throw new Error(`${name} returned something that is not JSON: ${lastLine(stdout)}`, { cause });
  }
  const parsed = schema.safeParse(raw);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  const where = issue?.path.join('.') ?? '';
  throw new Error(
    `${name} returned an unexpected answer${where === '' ? '' : ` in ${where}`}: ${issue?.message ?? ''}`,
  );
}

function lastLine(text: string): string {
  return text.trim().split('\n').at(-1)?.slice(0, 300) || 'no output';
}
