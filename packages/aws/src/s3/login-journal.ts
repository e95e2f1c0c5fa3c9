import type { S3Client } from '@aws-sdk/client-s3';
import { z } from 'zod';
import { ObjectLog } from './object-log.js';
import type { ObjectLocation } from './objects.js';

/** What has happened to an application's logins. */
export type LoginEvent = { readonly application: string } & (
  | { readonly kind: 'issued'; readonly login: string }
  | { readonly kind: 'revoked'; readonly logins: readonly string[] }
  /** The restore with this id has removed its newest login. `grant` is the record that it had until then. */
  | { readonly kind: 'lost'; readonly restore: string; readonly grant?: string }
);

/** An event with its author and its time (ISO 8601). It holds no secret. */
export type LoginEntry = LoginEvent & { readonly by: string; readonly at: string };

const common = { application: z.string(), by: z.string(), at: z.iso.datetime() };
const entrySchema = z.discriminatedUnion('kind', [
  z.object({ ...common, kind: z.literal('issued'), login: z.string() }),
  z.object({ ...common, kind: z.literal('revoked'), logins: z.array(z.string()) }),
  z.object({ ...common, kind: z.literal('lost'), restore: z.string(), grant: z.string().exactOptional() }),
]);

/** `access` takes no lease, so several commands may append at once. One of them wins each round, so this allows for as many commands. */
const maxAttempts = 50;

/** The log in S3 of the logins that a cluster has issued and revoked. It outlives the cluster, as its backups do. */
export class S3LoginJournal extends ObjectLog<LoginEntry> {
  constructor(s3: S3Client, place: ObjectLocation) {
    super(s3, place, 'logins.json', entrySchema);
  }

  /** Adds the entries of another journal, and removes none. Rejects if other commands keep adding theirs first. */
  async copyFrom(source: S3LoginJournal): Promise<void> {
    for (let attempt = 0; attempt < maxAttempts; attempt += 1)
      if ((await this.appendMissing(source)) === 'written') return;
    throw new Error('Other commands keep changing the copy of the journal of logins.');
  }

  /** Appends an entry. Rejects if other commands keep adding theirs first. */
  async record(entry: LoginEntry): Promise<void> {
    for (let attempt = 0; attempt < maxAttempts; attempt += 1)
      if ((await this.append(entry, await this.read())) === 'written') return;
    throw new Error('Other commands keep changing the journal of logins.');
  }
}
