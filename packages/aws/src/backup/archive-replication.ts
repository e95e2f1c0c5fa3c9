import type { S3Client } from '@aws-sdk/client-s3';
import { listFolder } from '../s3/objects.js';

/** A bucket, and a client for its region. */
interface Bucket {
  readonly s3: S3Client;
  readonly bucket: string;
}

/** How long an object may take to arrive (ms). S3 replicates most objects within 15 minutes. */
const lagMs = 15 * 60_000;

/**
 * How many subfolders are compared at each level of `{archive,backup}/STANZA/{VERSION,BACKUP}/FOLDER/`, from the last by name. Names sort by
 * time, and the last folder may hold only objects that are still on their way. A full comparison would list every WAL file of the retention
 * period for each `status`.
 */
const sampledFolders = [Infinity, Infinity, 2, 2];

/**
 * Whether a replica has the info files, the newest base backup and the newest WAL of the pgBackRest repository below `prefix`. It compares
 * keys instead of reading the replication rules, because a rule can fail, and omits the objects that are older than itself. `now` is in ms.
 * Rejects with S3's error.
 */
export async function isArchiveReplicated(
  { source, replica }: Readonly<Record<'replica' | 'source', Bucket>>,
  prefix: string,
  now: number,
): Promise<boolean> {
  const compare = async (folder: string, level: number): Promise<readonly ('found' | 'missing')[]> => {
    const list = ({ s3, bucket }: Bucket) => listFolder(s3, { bucket, prefix: folder });
    const [original, copy] = await Promise.all([list(source), list(replica)]);
    const copied = new Set(copy.files.map(({ key }) => key));
    const results = original.files
      .filter(({ key, writtenAt }) => copied.has(key) || now - writtenAt > lagMs)
      .map(({ key }) => (copied.has(key) ? ('found' as const) : ('missing' as const)));
    const count = sampledFolders[level];
    const sampled = count === undefined ? [] : original.folders.slice(-count);
    return [results, ...(await Promise.all(sampled.map((one) => compare(one, level + 1))))].flat();
  };
  const results = await compare(prefix, 0);
  return results.includes('found') && !results.includes('missing');
}
