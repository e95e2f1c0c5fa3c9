import type { z } from 'zod';
import type { TransportAnswer } from '../transport/transport.js';
import { type MemberRequest, MemberUnreadable } from './errors.js';

/** The default size limit of a member's response, in bytes. It is far above any list of keys or members. */
export const maxAnswerBytes: number = 16 * 1024 * 1024;

/** The size limit of an error response, in bytes. */
export const maxRefusalBytes = 4096;

/** Reads a response body as text. Throws `MemberUnreadable` if it exceeds `maxBytes`. */
export async function textOf(
  answer: TransportAnswer,
  asked: MemberRequest,
  maxBytes: number = maxAnswerBytes,
): Promise<string> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of answer.body) {
    size += chunk.byteLength;
    if (size > maxBytes) throw new MemberUnreadable(asked, `longer than ${String(maxBytes)} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

/** Parses a response's JSON with a schema. The error names the invalid field. */
export function parseAnswer<T>(
  { asked, text }: { readonly asked: MemberRequest; readonly text: string },
  schema: z.ZodType<T>,
): T {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (cause) {
    throw new MemberUnreadable(asked, 'it is not JSON', cause);
  }
  const read = schema.safeParse(json);
  if (read.success) return read.data;
  const [issue] = read.error.issues;
  const field = issue?.path.map(String).join('.') ?? '';
  const where = field === '' ? 'the whole response' : `field ${field}`;
  throw new MemberUnreadable(asked, `${where}: ${issue?.message ?? '?'}`);
}
