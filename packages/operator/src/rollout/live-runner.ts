import { processHost, processLives, S3Lease } from '@moult/aws';
import { hasDiedHere } from '../account/stale-lease.js';
import type { RunRecords } from './current-run.js';

/** Whether a runner may be working on the cluster. One that was killed on another host counts until its lease expires. */
export async function hasLiveRunner({ s3, place }: RunRecords): Promise<boolean> {
  const holder = await new S3Lease(s3, { ...place, name: 'lease.json' }, Date.now).holder();
  return holder !== null && !hasDiedHere(holder, processHost(), processLives);
}
