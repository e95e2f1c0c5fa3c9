import { existsSync } from 'node:fs';
import { mkdir, open, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Result } from 'execa';

/** A process that writes to a log file, and its listeners. */
export interface LoggedProcess {
  readonly command: readonly [string, ...string[]];
  readonly folder: string;
  /** The complete environment. Nothing is inherited from this process. */
  readonly env: Readonly<Record<string, string>>;
  readonly log: string;
  readonly onStart: (pid: number) => void;
  readonly onLine: (line: string) => void;
  /** Sends SIGINT to the process when aborted. */
  readonly signal: AbortSignal;
  /** Timeout (ms), after which the process is interrupted. */
  readonly deadlineMs: number;
  /** How long an interrupted process may take to end (ms); two minutes unless given. */
  readonly graceMs?: number;
}

/** How a logged process exited. */
export type LoggedEnd =
  | { readonly kind: 'ended' }
  | { readonly kind: 'cancelled' }
  /** The process timed out, and then exited on SIGINT or had to be killed. */
  | { readonly kind: 'overdue'; readonly by: 'interrupt' | 'kill' }
  /** The process was killed, after the grace period or by another process. It is unknown whether it saved its state. */
  | { readonly kind: 'killed' }
  | { readonly kind: 'failed'; readonly because: string };

/**
 * How long (ms) Terraform may take to exit after SIGINT. It first finishes the current API call and saves its state; after two minutes it
 * counts as hung.
 */
const defaultGraceMs = 120_000;

/** Poll interval (ms) for the log file while the process runs. */
const tailMs = 100;

/** The path of util-linux's `setpriv`, which makes the kernel send a child process a signal when its parent dies. */
const setpriv = '/usr/bin/setpriv';

/**
 * Runs a process that must briefly outlive this one after a kill. It writes to a file, because a broken pipe would kill it mid-work. On Linux the kernel
 * interrupts it when this process dies, so that it saves its state and releases its lock. It has its own process group, and only the first Ctrl-C is
 * forwarded, because Terraform aborts on a second one.
 */
export async function runLogged(what: LoggedProcess): Promise<LoggedEnd> {
  // execa is imported lazily, because many commands start no program.
  const { execa } = await import('execa');
  await mkdir(dirname(what.log), { recursive: true, mode: 0o700 });
  await using log = await open(what.log, 'a+', 0o600);
  const [binary, ...args]: readonly [string, ...string[]] = bound(what.command);
  const { size: start } = await log.stat();
  const deadline = AbortSignal.timeout(what.deadlineMs);
  // The cast is safe: execa accepts any file descriptor, but its types allow only those up to 9.
  const output = log.fd as 3;
  const running = execa(binary, args, {
    cwd: what.folder,
    env: what.env,
    extendEnv: false,
    stdin: 'ignore',
    stdout: output,
    stderr: output,
    detached: true,
    reject: false,
    // Cancellation and timeout share one signal, so that Terraform gets SIGINT only once. A second one would make it abort without saving
    // its state.
    cancelSignal: AbortSignal.any([what.signal, deadline]),
    killSignal: 'SIGINT',
    forceKillAfterDelay: what.graceMs ?? defaultGraceMs,
  });
  if (running.pid !== undefined) what.onStart(running.pid);
  const tail = new Tail(log, start, what.onLine);
  let ended: Ended | undefined;
  const ending = running.then((result) => (ended = result));
  while (ended === undefined) {
    await tail.read();
    await Promise.race([ending, sleep(tailMs)]);
  }
  await tail.read();
  tail.end();
  return endOf(ended, { binary, deadline });
}

/** The used fields of execa's result. */
type Ended = Pick<Result, 'exitCode' | 'signal' | 'isCanceled' | 'cause' | 'originalMessage'>;

function endOf(
  { exitCode, signal, isCanceled, cause, originalMessage }: Ended,
  { binary, deadline }: { readonly binary: string; readonly deadline: AbortSignal },
): LoggedEnd {
  if (exitCode === 0) return { kind: 'ended' };
  const isKilled = signal === 'SIGKILL';
  if (isCanceled && cause === deadline.reason)
    return { kind: 'overdue', by: isKilled ? 'kill' : 'interrupt' };
  if (isKilled) return { kind: 'killed' };
  if (isCanceled) return { kind: 'cancelled' };
  const isStarted = exitCode !== undefined || signal !== undefined;
  const how = `${binary} ended with ${signal ?? String(exitCode)}`;
  return { kind: 'failed', because: isStarted ? how : (originalMessage ?? how) };
}

function bound(command: readonly [string, ...string[]]): readonly [string, ...string[]] {
  if (process.platform !== 'linux' || !existsSync(setpriv)) return command;
  return [setpriv, '--pdeathsig', 'INT', '--', ...command];
}

/** Emits each complete line of a growing file. */
class Tail {
  readonly #file: FileHandle;
  readonly #onLine: (line: string) => void;
  readonly #decoder = new TextDecoder();
  #at: number;
  #rest = '';

  constructor(file: FileHandle, at: number, onLine: (line: string) => void) {
    this.#file = file;
    this.#at = at;
    this.#onLine = onLine;
  }

  async read(): Promise<void> {
    const buffer = Buffer.alloc(64 * 1024);
    for (;;) {
      const { bytesRead } = await this.#file.read(buffer, 0, buffer.length, this.#at);
      if (bytesRead === 0) return;
      this.#at += bytesRead;
      const lines = (
        this.#rest + this.#decoder.decode(buffer.subarray(0, bytesRead), { stream: true })
      ).split('\n');
      this.#rest = lines.pop() ?? '';
      for (const line of lines) this.#onLine(line);
    }
  }

  end(): void {
    if (this.#rest !== '') this.#onLine(this.#rest);
  }
}
