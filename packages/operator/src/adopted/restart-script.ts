import { createHash } from 'node:crypto';
import { PutObjectCommand } from '@aws-sdk/client-s3';
import { removeObject } from '@moult/aws/internal';
import { readObject } from '../account/read-object.js';
import type { Account } from './cluster/account.js';
import { type AdoptedCluster, adoptedPlace } from './cluster/record.js';

type Store = Pick<Account, 'clients' | 'stateBucket'>;
type Named = Pick<AdoptedCluster, 'name'>;

/** The SHA-256 digest of a script, as `sha256sum` prints it. Pure. */
export function digestScript(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

/** Keeps the script of a restart in the state bucket until its run ends, so that any machine can resume it. */
export async function storeScript(store: Store, cluster: Named, text: string): Promise<void> {
  const { bucket: Bucket, key: Key } = locate(store, cluster);
  await store.clients.s3.send(new PutObjectCommand({ Bucket, Key, Body: text }));
}

/** Reads the stored script. Safety rule: it is null unless it has the digest of the approved plan. */
export async function readScript(store: Store, cluster: Named, digest: string): Promise<string | null> {
  const { bucket, key } = locate(store, cluster);
  const text = await readObject(store.clients.s3, bucket, key);
  return text !== null && digestScript(text) === digest ? text : null;
}

/** Deletes the stored script, if there is one. */
export function removeScript(store: Store, cluster: Named): Promise<void> {
  return removeObject(store.clients.s3, locate(store, cluster));
}

function locate({ stateBucket }: Store, { name }: Named): { readonly bucket: string; readonly key: string } {
  const { bucket, prefix } = adoptedPlace(stateBucket, name);
  return { bucket, key: `${prefix}restart-script` };
}
