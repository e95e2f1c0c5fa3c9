import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { objectText } from '@moult/aws';
import { z } from 'zod';
import { type ClusterSession, recordsLocation } from '../session/cluster-session.js';
import { optionOf, renewalUnderWay } from './reread.js';

/** What is noted of a cluster's secrets beside the secrets themselves: how often they changed, and where a renewal stands. */
export interface SecretsNote {
  /** 0 for the secrets that the cluster was created with. A machine that was launched for an earlier edition is replaced. */
  readonly edition: number;
  /** The stage that is stored, by the service's own name; null when no renewal is under way. */
  readonly stage: string | null;
  /** The stage that is being written; machines may have read some of it. */
  readonly writing: { readonly to: string | null } | null;
}

/** What a cluster without a note has. */
export const neverRenewed: SecretsNote = { edition: 0, stage: null, writing: null };

const schema: z.ZodType<SecretsNote> = z.object({
  edition: z.int().min(0),
  stage: z.string().nullable(),
  writing: z.object({ to: z.string().nullable() }).nullable(),
});

type At = Pick<ClusterSession, 'clients' | 'config' | 'release' | 'stateBucket'>;

/** Reads the note. Throws an Error that names the object when it is damaged: to guess would be to replace machines. */
export async function readSecretsNote(session: At): Promise<SecretsNote> {
  const { Bucket, Key } = objectOf(session);
  const name = `s3://${Bucket}/${Key}`;
  let text: string | undefined;
  try {
    text = await objectText(await session.clients.s3.send(new GetObjectCommand({ Bucket, Key })), name);
  } catch (error) {
    if (error instanceof Error && error.name === 'NoSuchKey') return neverRenewed;
    throw error;
  }
  const parsed = schema.safeParse(jsonOf(text ?? ''));
  if (parsed.success) return parsed.data;
  throw new Error(`${name} does not say how far the renewal is: ${z.prettifyError(parsed.error)}`);
}

/** Writes the note; for who holds the cluster's lease. */
export async function writeSecretsNote(session: At, note: SecretsNote): Promise<void> {
  await session.clients.s3.send(new PutObjectCommand({ ...objectOf(session), Body: JSON.stringify(note) }));
}

/** Whether no renewal is under way. */
export function isSettled({ stage, writing }: SecretsNote): boolean {
  return stage === null && writing === null;
}

/** What to say of a renewal that is not finished, and the command that goes on with it; nothing otherwise. */
export async function renewalCautions(
  session: At & Pick<ClusterSession, 'renewal' | 'typed'>,
): Promise<readonly string[]> {
  if (session.renewal === 'here') return [];
  const note = await readSecretsNote(session);
  if (isSettled(note)) return [];
  const { stage } = note;
  const renewal = renewalUnderWay(session.release.service, note);
  const says = stage === null ? 'nothing is changed yet' : (renewal?.says(stage) ?? stage);
  const next = session.typed.other('renew-certificates', optionOf(session.release.service, renewal));
  return [`The renewal of certificates and keys is not finished: ${says}. To continue: ${next}`];
}

/**
 * User data of machines that are launched for an edition of the secrets: they differ from those before, so their launch template has
 * another version, and every node is replaced. Nothing reads the line. Pure.
 */
export function userDataOf(userData: string, { edition }: Pick<SecretsNote, 'edition'>): string {
  if (edition === 0) return userData;
  const text = userData === '' || userData.endsWith('\n') ? userData : `${userData}\n`;
  return `${text}# moult secrets-edition=${String(edition)}\n`;
}

function objectOf(session: At): { readonly Bucket: string; readonly Key: string } {
  const { bucket, prefix } = recordsLocation(session);
  return { Bucket: bucket, Key: `${prefix}secrets.json` };
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
