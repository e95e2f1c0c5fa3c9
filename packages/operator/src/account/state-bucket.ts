import { bucketExists, type Clients, ensureBucket, packageCommand } from '@moult/aws';
import { shellWord } from '../render/shell-word.js';
import { CommandFailed } from '@moult/service';
import type { CloudAccess } from './cloud-access.js';

/** A command's state bucket, and the source of its name. */
export interface StateBucket {
  readonly name: string;
  /** `given`: from a flag, a variable or the configuration file. `account`: the account's default. */
  readonly from: 'given' | 'account';
  readonly region: string;
  readonly cloud: CloudAccess['kind'];
}

/**
 * Checks that the state bucket exists before it is read, and creates it on a local cloud.
 * @throws {CommandFailed} that names the setup command if the bucket does not exist on AWS.
 */
export async function requireBucket(
  { s3 }: Pick<Clients, 's3'>,
  { name, from, region, cloud }: StateBucket,
): Promise<void> {
  if (cloud === 'local') {
    await ensureBucket(s3, name);
    return;
  }
  if (await isThere(s3, name)) return;
  const named = from === 'given' ? ` --state-bucket ${shellWord(name)}` : '';
  throw CommandFailed.of(
    'no-state-bucket',
    1,
    `There is no bucket ${name}: this account is not set up in ${region}.`,
    `${packageCommand('infra-setup', process.env)} create --region ${region}${named}`,
  );
}

/**
 * Whether the bucket exists. A 403 counts as existing, because a caller without permission for HeadBucket may still be allowed to read
 * objects.
 */
async function isThere(s3: Clients['s3'], name: string): Promise<boolean> {
  try {
    return await bucketExists(s3, name);
  } catch (error) {
    if (isForbidden(error)) return true;
    throw error;
  }
}

/** Whether an error is an HTTP 403. It checks the status, because a HEAD response has no body with an error code. */
function isForbidden(error: unknown): boolean {
  const { $metadata: { httpStatusCode = 0 } = {} } = error as {
    readonly $metadata?: { readonly httpStatusCode?: number };
  };
  return httpStatusCode === 403;
}
