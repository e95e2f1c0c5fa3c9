import type { GetObjectCommandOutput } from '@aws-sdk/client-s3';
import { Readable } from 'node:stream';

/** The size limit (MiB). It exceeds even a company-wide Terraform state; a cluster's state and Moult's records are far smaller. */
const longestObject = 64;

/**
 * The text of a GetObject response; undefined if it has no body. Rejects with an Error that names the object, without reading it, if it
 * exceeds the size limit.
 */
export async function readObjectText(
  { Body, ContentLength = 0 }: Pick<GetObjectCommandOutput, 'Body' | 'ContentLength'>,
  name: string,
): Promise<string | undefined> {
  if (ContentLength <= longestObject * 1024 * 1024) return Body?.transformToString();
  // An unread body would keep its connection open.
  if (Body instanceof Readable) Body.destroy();
  throw new Error(
    `${name} is longer than ${longestObject} MiB, which is too large for a Moult record or a Terraform state`,
  );
}
