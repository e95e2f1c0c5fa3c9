import { Readable, Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { callbackify } from 'node:util';
import type { Client, ClientChannel } from 'ssh2';
import type { CommandExit, StreamOptions } from './session.js';

/** Runs a command, or else the login shell, without a deadline. It keeps no output, and reads only as fast as `onOutput` resolves. */
export function streamOn(
  client: Client,
  command: string | undefined,
  { input = '', onOutput, terminal, signal }: StreamOptions,
): Promise<CommandExit> {
  let abort: () => void;
  let opened: ClientChannel | undefined;
  return new Promise<CommandExit>((resolve, reject) => {
    abort = () => reject(signal.reason as Error);
    signal.throwIfAborted();
    signal.addEventListener('abort', abort);
    const copy = (source: Readable, stream: 'stdout' | 'stderr'): Promise<void> => {
      const write = callbackify(async (bytes: Buffer, _encoding: string) => await onOutput?.(bytes, stream));
      return finished(source.pipe(new Writable({ write }))).catch(reject);
    };
    // All listeners are attached in this callback, because a short command's exit may be in the same packet.
    const begin = (error: Error | undefined, channel: ClientChannel): void => {
      if (error !== undefined) {
        reject(error);
        return;
      }
      opened = channel;
      let ended: CommandExit = { kind: 'connection-lost' };
      const copied = Promise.all([copy(channel, 'stdout'), copy(channel.stderr, 'stderr')]);
      channel.on('exit', (code: number | null, name?: string) => {
        ended = code === null ? { kind: 'signalled', signal: name ?? 'unknown' } : { kind: 'exited', code };
      });
      channel.on('close', () => void copied.then(() => resolve(ended)));
      // A command may exit without reading its input.
      channel.on('error', () => undefined);
      terminal?.onResize?.((rows, columns) => channel.setWindow(rows, columns, 0, 0));
      Readable.from(input).on('error', reject).pipe(channel);
    };
    const pty = terminal !== undefined && {
      term: terminal.type,
      rows: terminal.rows,
      cols: terminal.columns,
    };
    if (command === undefined) client.shell(pty, begin);
    else client.exec(command, { pty }, begin);
  }).finally(() => {
    signal.removeEventListener('abort', abort);
    // Unread output would keep the channel of an abandoned command open.
    opened?.resume().close();
  });
}
