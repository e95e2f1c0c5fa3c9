import { PutObjectCommand } from '@aws-sdk/client-s3';
import { keepUnknownKeys, type ParsedRecord, parseRecord, type SuspendedGroup } from '@moult/aws/internal';
import { z } from 'zod';
import { readObject } from '../account/read-object.js';
import type { Account } from './cluster/account.js';
import { type AdoptedCluster, adoptedPlace } from './cluster/record.js';

/** An entry of `held-groups.json`, the list of Auto Scaling processes that Moult has suspended. */
interface NotedGroup extends SuspendedGroup {
  /** The lease holder name of the last command that relied on the suspension. Earlier Moult versions do not write it. */
  readonly holder?: string | undefined;
}

const noteSchema: z.ZodType<readonly NotedGroup[]> = z.array(
  z.object({ name: z.string(), processes: z.array(z.string()).min(1), holder: z.string().optional() }),
);

/** Merges newly suspended processes with the recorded ones, without duplicates. Pure. */
export function merged(
  noted: readonly SuspendedGroup[],
  more: readonly SuspendedGroup[],
): readonly SuspendedGroup[] {
  const names = [...new Set([...noted, ...more].map(({ name }) => name))];
  return names.map((name) => {
    const processes = [...noted, ...more].filter((one) => one.name === name).flatMap((one) => one.processes);
    return { name, processes: [...new Set(processes)] };
  });
}

/** The location of the note. */
export function noteAt(
  { stateBucket }: Account,
  { name }: AdoptedCluster,
): { readonly bucket: string; readonly key: string } {
  const { bucket, prefix } = adoptedPlace(stateBucket, name);
  return { bucket, key: `${prefix}held-groups.json` };
}

/** The processes that Moult has suspended; empty if there are none. */
export async function readNote(account: Account, cluster: AdoptedCluster): Promise<readonly NotedGroup[]> {
  return (await readStored(account, cluster))?.value ?? [];
}

async function readStored(
  account: Account,
  cluster: AdoptedCluster,
): Promise<ParsedRecord<readonly NotedGroup[]> | null> {
  const { bucket, key } = noteAt(account, cluster);
  const text = await readObject(account.clients.s3, bucket, key);
  return text === null ? null : parseRecord(`s3://${bucket}/${key}`, text, noteSchema);
}

/** Replaces the note. */
export async function writeNote(
  account: Account,
  cluster: AdoptedCluster,
  held: readonly NotedGroup[],
): Promise<void> {
  const { bucket: Bucket, key: Key } = noteAt(account, cluster);
  const Body = JSON.stringify(keepUnknownKeys(held, await readStored(account, cluster), ['name']));
  await account.clients.s3.send(new PutObjectCommand({ Bucket, Key, Body }));
}
