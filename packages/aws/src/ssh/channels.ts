import type { Duplex } from 'node:stream';
import type { Client, ClientChannel } from 'ssh2';
import type { RoundTripMeter } from './round-trip.js';
import type { CommandExit, ExecOptions, CommandResult } from './session.js';

const defaultKeepBytes = 64 * 1024;

/**
 * After a command exits, its output counts as complete once there has been none for this long (ms). The channel itself closes only when all
 * background processes have closed their output, which may be never.
 */
const outputQuietMs = 1_000;

/** The limit (ms) for reading output after the exit, because a background process may write forever. */
const atMostMs = 5_000;

/** A command's round trips: opening the channel, starting the command, its input and output, and closing the channel. */
const commandRoundTrips = 4;

/** Input is written in pieces of one SSH packet (bytes), so that its progress can be seen. */
const inputPieceBytes = 32 * 1024;

/** A logged-in connection, and the meter that its channels report to. */
export interface Link {
  readonly client: Client;
  readonly roundTrip: RoundTripMeter;
}

/**
 * Runs one command on its own SSH channel, which a deadline or an abort closes. The deadline and the abort handler are set up before the
 * channel is requested, because a frozen host never confirms the channel and the keepalive would take 45 s to notice.
 */
export async function execOn(link: Link, command: string, options: ExecOptions): Promise<CommandResult> {
  options.signal?.throwIfAborted();
  const tail = { stdout: '', stderr: '' };
  const keep = options.keepBytes ?? defaultKeepBytes;
  const listen = (stream: 'stdout' | 'stderr', source: NodeJS.ReadableStream): void => {
    const decoder = new TextDecoder();
    source.on('data', (bytes: Buffer) => {
      const text = decoder.decode(bytes, { stream: true });
      tail[stream] = (tail[stream] + text).slice(-keep);
      options.onOutput?.({ stream, text });
    });
  };
  const ended = await runToExit(link, { command, options }, (channel, onProgress) => {
    listen('stdout', channel);
    listen('stderr', channel.stderr);
    writeInput(channel, options.input ?? '', onProgress);
  });
  return { ended, ...tail };
}

/** Writes and closes a command's standard input. SSH's flow control accepts a piece only if the host has room for it. */
function writeInput(channel: ClientChannel, input: string | Uint8Array, onProgress: () => void): void {
  const bytes = typeof input === 'string' ? Buffer.from(input) : input;
  for (let at = 0; at < bytes.length; at += inputPieceBytes)
    channel.write(bytes.subarray(at, at + inputPieceBytes), onProgress);
  channel.end();
}

/** Runs a command and resolves with its exit. `begin` receives the open channel, and a function that restarts the deadline. */
async function runToExit(
  { client, roundTrip }: Link,
  { command, options }: { readonly command: string; readonly options: ExecOptions },
  begin: (channel: ClientChannel, onProgress: () => void) => void,
): Promise<CommandExit> {
  const { deadlineMs, signal } = options;
  return new Promise((resolve, reject) => {
    let ended: CommandExit = { kind: 'connection-lost' };
    let open: ClientChannel | undefined;
    let isOver = false;
    let quiet: NodeJS.Timeout | undefined;
    let longest: NodeJS.Timeout | undefined;
    const finish = (): void => {
      isOver = true;
      for (const one of [timer, quiet, longest]) clearTimeout(one);
      signal?.removeEventListener('abort', abort);
    };
    /** Collects the output that is still arriving after the command has exited. */
    const drainOutput = (channel: ClientChannel): void => {
      clearTimeout(timer);
      const settle = (): void => {
        finish();
        channel.close();
        resolve(ended);
      };
      quiet = setTimeout(settle, outputQuietMs);
      longest = setTimeout(settle, atMostMs);
      for (const source of [channel, channel.stderr]) source.on('data', () => quiet?.refresh());
    };
    const abort = (): void => {
      finish();
      open?.close();
      reject(signal?.reason as Error);
    };
    const timer = setTimeout(
      () => {
        finish();
        open?.close();
        resolve({ kind: 'deadline', afterMs: deadlineMs });
      },
      deadlineMs + commandRoundTrips * (roundTrip.ms() ?? 0),
    );
    signal?.addEventListener('abort', abort, { once: true });
    const measure = roundTrip.start(2);
    client.exec(command, (error, channel) => {
      if (error !== undefined) {
        finish();
        reject(error);
        return;
      }
      measure();
      open = channel;
      // Attach all listeners before this callback returns, because a short command's exit may be in the same packet.
      channel.on('exit', (code: number | null, name?: string) => {
        ended = code === null ? { kind: 'signalled', signal: name ?? 'unknown' } : { kind: 'exited', code };
        if (!isOver) drainOutput(channel);
      });
      // The channel usually closes right after the exit, and then all output has arrived.
      channel.on('close', () => {
        finish();
        resolve(ended);
      });
      channel.on('error', () => undefined);
      // The channel was confirmed after the deadline, so the command is no longer wanted.
      if (isOver) channel.close();
      else begin(channel, () => void timer.refresh());
    });
  });
}

/** Opens a TCP stream through the SSH host to an address that it can reach. */
export async function forwardOn({ client, roundTrip }: Link, host: string, port: number): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const measure = roundTrip.start(1);
    client.forwardOut('127.0.0.1', 0, host, port, (error, channel) => {
      if (error !== undefined) {
        reject(error);
        return;
      }
      measure();
      resolve(channel);
    });
  });
}
