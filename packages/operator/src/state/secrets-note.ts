import { keepUnknownKeys, type ParsedRecord, parseRecord } from '@moult/aws/internal';
import type { ServiceDefinition } from '@moult/service';
import { PutObjectCommand } from '@aws-sdk/client-s3';
import { z } from 'zod';
import { optionOf, renewalUnderWay } from './reread.js';
import type { RunRecords } from './current-run.js';
import type { CommandHints } from '../messages/command-hints.js';
import { readObject } from '../account/read-object.js';

/** Metadata of a cluster's secrets: how often they changed, and the progress of a rotation. */
export interface SecretsNote {
  /** The version number of the secrets, starting at 0 when the cluster is created. An instance launched with an earlier edition is replaced. */
  readonly edition: number;
  /** The last completed stage of the rotation, as the service names it. Null if no rotation is in progress. */
  readonly stage: string | null;
  /** The stage that is being written; machines may have read some of it. */
  readonly writing: { readonly to: string | null } | null;
  /** Present while expired certificates are replaced: the step that has begun. */
  readonly expired?: 'reissue' | 'restart' | undefined;
}

/** The rotation state of a cluster whose secrets were never rotated. */
export const neverRenewed: SecretsNote = { edition: 0, stage: null, writing: null };

const schema: z.ZodType<SecretsNote> = z.object({
  edition: z.int().min(0),
  stage: z.string().nullable(),
  writing: z.object({ to: z.string().nullable() }).nullable(),
  expired: z.enum(['reissue', 'restart']).optional(),
});

/**
 * Reads the rotation state from `secrets.json`. Throws an Error that names the object if it is damaged or was written by a newer Moult,
 * because a guessed edition could replace instances.
 */
export async function readSecretsNote(records: RunRecords): Promise<SecretsNote> {
  return (await readStored(records))?.value ?? neverRenewed;
}

/** Writes the rotation state to `secrets.json`, and keeps its unknown keys. Call it under the lease. */
export async function writeSecretsNote(records: RunRecords, note: SecretsNote): Promise<void> {
  const Body = JSON.stringify(keepUnknownKeys(note, await readStored(records), ['to']));
  await records.s3.send(new PutObjectCommand({ ...objectOf(records), Body }));
}

async function readStored(records: RunRecords): Promise<ParsedRecord<SecretsNote> | null> {
  const { Bucket, Key } = objectOf(records);
  const text = await readObject(records.s3, Bucket, Key);
  return text === null ? null : parseRecord(`s3://${Bucket}/${Key}`, text, schema);
}

/** Whether no rotation is in progress. */
export function isSettled({ stage, writing }: SecretsNote): boolean {
  return stage === null && writing === null;
}

/** A warning about an unfinished rotation, with the command that continues it. Pure. */
export function renewalCautions(
  note: SecretsNote,
  service: ServiceDefinition,
  hints: CommandHints,
): readonly string[] {
  if (isSettled(note)) return [];
  const { stage } = note;
  const renewal = renewalUnderWay(service, note);
  const says = stage === null ? 'nothing is changed yet' : (renewal?.says(stage) ?? stage);
  const next = hints.other('renew-certificates', optionOf(service, renewal));
  return [`The rotation of certificates and keys is not finished: ${says}. To continue: ${next.text}`];
}

/**
 * The user data for an edition of the secrets. The added line is never read: it only creates a new launch template version, so that every node is
 * replaced. Pure.
 */
export function userDataOf(userData: string, { edition }: Pick<SecretsNote, 'edition'>): string {
  if (edition === 0) return userData;
  const text = userData === '' || userData.endsWith('\n') ? userData : `${userData}\n`;
  return `${text}# moult secrets-edition=${String(edition)}\n`;
}

function objectOf({ place: { bucket, prefix } }: RunRecords): {
  readonly Bucket: string;
  readonly Key: string;
} {
  return { Bucket: bucket, Key: `${prefix}secrets.json` };
}
