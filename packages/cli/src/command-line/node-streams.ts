import { terminalLine } from '@moult/image-builder/internal';
import type { LogListener, SshOptions } from '@moult/operator/internal/api';

/** Writes to one of this process's streams, and waits until its reader has room. */
function write(bytes: Uint8Array | string, stream: 'stdout' | 'stderr'): Promise<void> {
  return new Promise((resolve, reject) => {
    process[stream].write(bytes, (error?: NodeJS.ErrnoException | null) => {
      // Ends as other programs do when their reader, such as `head`, has exited: Node.js ignores SIGPIPE.
      if (error?.code === 'EPIPE') process.exit(141);
      if (error) reject(error);
      else resolve();
    });
  });
}

/** Prints a log line without control characters, because the service's clients influence its text. */
export const printLogLine: LogListener = (line, node) =>
  write(`${terminalLine(`${node} ${line}`)}\n`, 'stdout');

/** Connects this process's streams to a remote command. As with OpenSSH, only a shell gets a terminal by default. */
export async function withProcessStreams<Value>(
  { isShell, tty }: { readonly isShell: boolean; readonly tty: boolean },
  run: (options: SshOptions) => Promise<Value>,
): Promise<Value> {
  const { stdin, stdout, env } = process;
  const hasTerminal = tty || (isShell && stdin.isTTY);
  const terminal: SshOptions['terminal'] = {
    type: env['TERM'] ?? 'vt100',
    rows: stdout.rows || 24,
    columns: stdout.columns || 80,
    onResize: (resize) => stdout.on('resize', () => resize(stdout.rows, stdout.columns)),
  };
  // The input is first read after the login, so Ctrl-C works until then.
  async function* readInput(): AsyncGenerator<Uint8Array> {
    if (hasTerminal && stdin.isTTY) stdin.setRawMode(true);
    yield* stdin;
  }
  try {
    return await run({ input: readInput(), onOutput: write, ...(hasTerminal && { terminal }) });
  } finally {
    if (stdin.isRaw) stdin.setRawMode(false);
    stdin.destroy();
  }
}
