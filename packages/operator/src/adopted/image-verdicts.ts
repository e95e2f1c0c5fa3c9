import { createHash } from 'node:crypto';
import { PutObjectCommand } from '@aws-sdk/client-s3';
import { tryParseRecord, readUserData } from '@moult/aws/internal';
import { z } from 'zod';
import { readObject } from '../account/read-object.js';
import type { Account } from './cluster/account.js';
import { type AdoptedCluster, adoptedPlace } from './cluster/record.js';
import { modelNode } from './trial.js';

/** The result of booting an image without the data volume. */
export interface ImageVerdict {
  readonly kind: 'safe' | 'unsafe' | 'undecided';
  readonly because: string;
  /**
   * The image's files that are overwritten by files copied from the node's old root volume. Absent if no files are copied, or the trial
   * instance did not report them.
   */
  readonly overwritten?: readonly string[];
}

/** Reads and writes the stored result of one image's trial boot for one cluster. */
export interface StoredVerdict {
  /**
   * The stored result of the image's trial boot. Null if none is stored, it is damaged, or the user data has changed since; the trial is
   * then repeated.
   */
  readonly verdict: ImageVerdict | null;
  readonly write: (verdict: ImageVerdict) => Promise<void>;
}

const schema = z.object({
  version: z.literal(1),
  kind: z.enum(['safe', 'unsafe', 'undecided']),
  because: z.string(),
  overwritten: z.array(z.string()).exactOptional(),
  /** SHA-256 of the user data during the trial. The result depends on it, because user data may also start the service or prevent its start. */
  userData: z.string(),
});

/**
 * Reads the stored result of an image's trial boot from `images/IMAGE.json`, beside the cluster's record in the state bucket. Nodes with a
 * unit of their own use `images/IMAGE.UNIT.json`.
 * @throws {CommandFailed} (1) if a newer Moult wrote it.
 */
export async function readStoredVerdict(
  { clients, stateBucket }: Pick<Account, 'clients' | 'stateBucket'>,
  cluster: AdoptedCluster,
  image: string,
): Promise<StoredVerdict> {
  const { instance, unit } = modelNode(cluster);
  const at = {
    Bucket: stateBucket,
    Key: `${adoptedPlace(stateBucket, cluster.name).prefix}images/${image}${unit === undefined ? '' : `.${unit}`}.json`,
  };
  const script = await readUserData(clients.ec2Reads, instance);
  const userData = createHash('sha256')
    .update(script ?? '')
    .digest('hex');
  const write = async (verdict: ImageVerdict): Promise<void> => {
    const Body = `${JSON.stringify({ version: 1, userData, ...verdict })}\n`;
    await clients.s3.send(new PutObjectCommand({ ...at, Body, ContentType: 'application/json' }));
  };
  const text = await readObject(clients.s3, at.Bucket, at.Key);
  const stored = tryParseRecord(`s3://${at.Bucket}/${at.Key}`, text ?? '', schema);
  if (stored.kind === 'damaged') return { verdict: null, write };
  const { version: _, userData: tried, ...verdict } = stored.value;
  return { verdict: tried === userData ? verdict : null, write };
}
