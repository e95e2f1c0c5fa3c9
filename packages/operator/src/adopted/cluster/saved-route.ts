import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { objectText, readVia } from '@moult/aws';
import { errorMessage } from '@moult/rolling-upgrade';
import { z } from 'zod';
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

/** The S3 location of the saved route. It is separate from `cluster.json`, because earlier Moult versions reject unknown fields there. */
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
 * the object if it is damaged.
 */
export async function withSavedRoute(account: Account, name: string): Promise<Account> {
  const { via, ...direct } = account;
  if (via !== undefined) return via === 'none' ? direct : account;
  const { Bucket, Key } = locationOf(account, name);
  try {
    const body = await objectText(await account.clients.s3.send(new GetObjectCommand({ Bucket, Key })), Key);
    const route = routeSchema.safeParse(JSON.parse(body ?? ''));
    if (route.success) return { ...direct, via: route.data.via };
    throw new Error(z.prettifyError(route.error));
  } catch (error) {
    if (error instanceof Error && error.name === 'NoSuchKey') return account;
    throw new Error(
      `The saved route s3://${Bucket}/${Key} cannot be read; use --via: ${errorMessage(error)}`,
      { cause: error },
    );
  }
}
