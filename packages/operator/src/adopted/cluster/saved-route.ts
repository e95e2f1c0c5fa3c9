import { PutObjectCommand } from '@aws-sdk/client-s3';
import { readVia, tryParseRecord } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { readObject } from '../../account/read-object.js';
import type { Account } from './account.js';
import { adoptedPlace } from './record.js';

/**
 * The schema of a saved `--via` route. The value is passed to `ssh` on other operators' machines, so it must contain nothing that a shell
 * would expand.
 */
const routeSchema = z.object({
  version: z.literal(1),
  via: z
    .string()
    .regex(/^[\w.@:,[\]+-]+$/)
    .refine((text) => readVia(text) !== null),
});

/** The S3 location of the saved route. It is separate from `cluster.json`, which is never rewritten. */
function locationOf(
  { stateBucket }: Account,
  name: string,
): { readonly Bucket: string; readonly Key: string } {
  return { Bucket: stateBucket, Key: `${adoptedPlace(stateBucket, name).prefix}route.json` };
}

/** Saves the `--via` of `adopt` for later commands on this cluster. */
export async function saveRoute(account: Account, name: string): Promise<void> {
  const { clients, say, via } = account;
  if (via === undefined) return;
  const route = routeSchema.safeParse({ version: 1, via });
  if (!route.success) {
    say(`--via ${via} contains unusual characters and is not saved: repeat it with each command`);
    return;
  }
  const Body = `${JSON.stringify(route.data)}\n`;
  await clients.s3.send(
    new PutObjectCommand({ ...locationOf(account, name), Body, ContentType: 'application/json' }),
  );
  say(`later commands also connect through ${via}, unless they have another --via or --via none`);
}

/**
 * The account with the cluster's saved route, unless the command names one; `--via none` ignores the saved route. Throws an Error that names
 * the object if it is damaged, or was written by a newer Moult.
 */
export async function withSavedRoute(account: Account, name: string): Promise<Account> {
  const { via, ...direct } = account;
  if (via !== undefined) return via === 'none' ? direct : account;
  const { Bucket, Key } = locationOf(account, name);
  const where = `s3://${Bucket}/${Key}`;
  const advice = `The saved route ${where} cannot be read; use --via`;
  const text = await readObject(account.clients.s3, Bucket, Key).catch((cause: unknown) => {
    throw new Error(`${advice}: ${errorMessage(cause)}`, { cause });
  });
  if (text === null) return account;
  const route = tryParseRecord(where, text, routeSchema);
  if (route.kind === 'damaged') throw new Error(`${advice}. It is damaged: ${route.because}.`);
  return { ...direct, via: route.value.via };
}
