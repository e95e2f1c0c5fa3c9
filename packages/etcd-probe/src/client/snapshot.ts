import { type CallOptions, MemberUnreadable, parseAnswer } from '@moult/member-probe';
import {
  type MemberRequest,
  type ByteSink,
  downloadOptions,
  receiveSnapshot as receive,
  type SnapshotReceived,
} from '@moult/member-probe/internal';
import { z } from 'zod';
import { type Caller, withAnswer } from './ask.js';
import { EtcdRefused } from './refusal.js';

/** The default size limit of a snapshot: twice etcd's suggested maximum quota of 8 GiB, which a full database exceeds. */
export const defaultMaxSnapshotBytes: number = 16 * 1024 ** 3;

/** How long a snapshot's download may receive nothing (ms). etcd streams its database file as it reads it. */
const stallMs = 120_000;

/** The size limit of one line of the stream. In 3.4 and 3.5 a line holds 32 KiB of data as base64. */
const maxLineBytes = 8 * 1024 * 1024;

const line = z.union([
  z.object({ result: z.object({ blob: z.base64().default('') }) }),
  // The error code in the stream is named `grpc_code` by the JSON gateway of etcd 3.4 and 3.5, and `code` by that of 3.6.
  z.object({
    error: z.object({
      message: z.string(),
      grpc_code: z.number().int().optional(),
      code: z.number().int().optional(),
    }),
  }),
]);

/**
 * Streams a member's snapshot into the sink: its database file followed by a SHA-256. The response has one JSON document per line. Only
 * inspecting the file detects a truncated download.
 */
export function receiveSnapshot(
  caller: Caller,
  sink: ByteSink,
  options: CallOptions & { readonly maxBytes?: number },
): Promise<SnapshotReceived> {
  const maxBytes = options.maxBytes ?? defaultMaxSnapshotBytes;
  const question = { ...downloadOptions(options, stallMs), path: '/v3/maintenance/snapshot', body: {} };
  return receive({ sink, maxBytes }, (take) =>
    withAnswer(caller, question, ({ body }, asked) => take(streamBlobs(body, asked), asked)),
  );
}

async function* streamBlobs(
  body: AsyncIterable<Uint8Array>,
  asked: MemberRequest,
): AsyncGenerator<Uint8Array> {
  for await (const text of streamLines(body, asked)) yield blobOf(text, asked);
}

function blobOf(text: string, asked: MemberRequest): Uint8Array {
  const read = parseAnswer({ asked, text }, line);
  if ('error' in read) {
    const { grpc_code: older, code: newer, message } = read.error;
    throw new EtcdRefused(asked, older ?? newer ?? null, message);
  }
  return Buffer.from(read.result.blob, 'base64');
}

async function* streamLines(body: AsyncIterable<Uint8Array>, asked: MemberRequest): AsyncGenerator<string> {
  let kept: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of body) {
    let rest = chunk;
    for (let end = rest.indexOf(10); end >= 0; end = rest.indexOf(10)) {
      yield Buffer.concat([...kept, rest.subarray(0, end)]).toString('latin1');
      [kept, size, rest] = [[], 0, rest.subarray(end + 1)];
    }
    kept.push(rest);
    size += rest.byteLength;
    if (size > maxLineBytes)
      throw new MemberUnreadable(asked, `a line longer than ${String(maxLineBytes)} bytes`);
  }
  const last = Buffer.concat(kept).toString('latin1');
  if (last.trim() !== '') yield last;
}
