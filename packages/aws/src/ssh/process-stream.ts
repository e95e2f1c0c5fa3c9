import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { Duplex } from 'node:stream';

/** How long the local proxy command may take to exit after its standard input is closed (ms). */
const leaveMs = 2_000;

/** A program that carries the bytes of a connection, as `ProxyCommand` of OpenSSH does. */
export interface Carrier {
  readonly command: readonly [program: string, ...args: string[]];
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The program's name in error messages. */
  readonly name: string;
  /** Adds advice to the last line of the program's error output. */
  readonly explain?: (said: string) => string;
}

/** A duplex stream over a program's standard input and output. If the program fails, the stream's error quotes its last line. */
export class ProcessStream extends Duplex {
  readonly #child: ChildProcessWithoutNullStreams;

  constructor({ command: [program, ...args], environment, name, explain = (text) => text }: Carrier) {
    super();
    // Use a separate process group, because after Ctrl-C Moult still needs the connection to finish its step.
    const child = spawn(program, args, { env: environment, detached: true });
    this.#child = child;
    let said = '';
    let carried = false;
    child.stderr.setEncoding('utf8').on('data', (text: string) => (said = `${said}${text}`.slice(-4096)));
    child.stdout.on('data', (chunk: Buffer) => {
      carried = true;
      if (!this.push(chunk)) child.stdout.pause();
    });
    // Ignore a broken pipe, because the program's error output explains the exit better.
    child.stdin.on('error', () => undefined);
    child.once('error', (error) => this.destroy(new Error(`${name}: ${error.message}`)));
    child.once('close', (code) => {
      // The stream ends normally only if the program also transferred data. Exit code 0 alone proves nothing, because a shell returns only
      // its last command's status.
      if (code === 0 && carried) this.push(null);
      else
        this.destroy(new Error(`${name}: ${explain(lastLineOf(said) ?? `it exited with ${String(code)}`)}`));
    });
  }

  override _read(): void {
    this.#child.stdout.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.#child.stdin.write(chunk, () => done());
  }

  override _final(done: () => void): void {
    this.#child.stdin.end(() => done());
    setTimeout(() => this.#child.kill(), leaveMs).unref();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#child.kill();
    done(error);
  }
}

function lastLineOf(text: string): string | undefined {
  return text.trim().split(/\r?\n/).at(-1)?.slice(0, 300) || undefined;
}
