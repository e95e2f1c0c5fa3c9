import type { IncomingMessage } from 'node:http';
import { ApiError } from '../protocol/error.js';

/**
 * Reads a request body of at most `limit` bytes, and refuses a larger one without reading all of it. EC2 documents no error code for this
 * case (https://docs.aws.amazon.com/AWSEC2/latest/APIReference/errors-overview.html), so the status is the standard HTTP one (RFC 9110,
 * 15.5.14) and the error code is derived from its name. EC2's real response may differ.
 */
export async function readBody(incoming: IncomingMessage, limit: number): Promise<Buffer> {
  if (Number(incoming.headers['content-length'] ?? 0) > limit) throw tooLarge(limit);
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of incoming as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > limit) throw tooLarge(limit);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function tooLarge(limit: number): ApiError {
  return new ApiError('RequestEntityTooLarge', `The request is larger than ${limit} bytes.`, 413);
}
