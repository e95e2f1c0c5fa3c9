import { type CallOptions, MemberUnreadable, parseAnswer } from '@moult/member-probe';
import { z } from 'zod';
import { type Answered, ask, askFor, type Caller } from './ask.js';

/**
 * Consul's consistency mode for a read. `default`: the leader answers without confirming its leadership. `consistent`: the leader confirms
 * it with a quorum first. `stale`: the queried member answers from its own data.
 */
export type Consistency = 'default' | 'consistent' | 'stale';

/** How up to date a key-value read is, according to Consul's response headers. */
interface Freshness {
  /** The Raft index of the last change to the requested keys. */
  readonly index: number;
  readonly knownLeader: boolean;
  /** Milliseconds since the responding member's last contact with the leader. */
  readonly lastContactMs: number;
}

/** A key and its value. */
export interface KeyValue {
  readonly key: string;
  readonly value: Uint8Array;
  readonly flags: number;
  /** The Raft indexes at which the key was created and last modified. They are equal on every member with the same history. */
  readonly createIndex: number;
  readonly modifyIndex: number;
}

/** The result of a read. A missing key gives an empty list, not an error. */
export interface KeysRead {
  readonly entries: readonly KeyValue[];
  readonly freshness: Freshness;
}

const entry = z
  .object({
    Key: z.string(),
    Value: z.base64().nullable(),
    Flags: z.number().nonnegative(),
    CreateIndex: z.number().int().positive(),
    ModifyIndex: z.number().int().positive(),
  })
  .transform((one): KeyValue => ({
    key: one.Key,
    value: Buffer.from(one.Value ?? '', 'base64'),
    flags: one.Flags,
    createIndex: one.CreateIndex,
    modifyIndex: one.ModifyIndex,
  }));

const freshness = z
  .object({
    'x-consul-index': z.string().regex(/^\d+$/).transform(Number),
    'x-consul-knownleader': z.enum(['true', 'false']).transform((text) => text === 'true'),
    'x-consul-lastcontact': z.string().regex(/^\d+$/).transform(Number),
  })
  .transform((headers) => ({
    index: headers['x-consul-index'],
    knownLeader: headers['x-consul-knownleader'],
    lastContactMs: headers['x-consul-lastcontact'],
  }));

/** Reads one key (`what.key`) or all keys that start with a prefix (`what.prefix`). */
export async function readKv(
  caller: Caller,
  what: { readonly key: string } | { readonly prefix: string },
  consistency: Consistency,
  options: CallOptions,
): Promise<KeysRead> {
  const name = 'key' in what ? what.key : what.prefix;
  const query = [
    ...('prefix' in what ? ['recurse'] : []),
    ...(consistency === 'default' ? [] : [consistency]),
  ].join('&');
  const path = `${kvPath(name)}${query === '' ? '' : `?${query}`}`;
  const answer = await ask(caller, { ...options, method: 'GET', path, accept: [404] });
  const fresh = freshnessOf(answer);
  return { entries: answer.status === 404 ? [] : parseAnswer(answer, z.array(entry)), freshness: fresh };
}

/** Writes a key. With `cas`, it writes only if the key has that modify index (0: if it does not exist), and otherwise returns `lost`. */
export async function writeKv(
  caller: Caller,
  { key, value, cas }: { readonly key: string; readonly value: string | Uint8Array; readonly cas?: number },
  options: CallOptions,
): Promise<'written' | 'lost'> {
  const path = `${kvPath(key)}${cas === undefined ? '' : `?cas=${String(cas)}`}`;
  const written = await askFor(caller, { ...options, method: 'PUT', path, body: value }, z.boolean());
  return written ? 'written' : 'lost';
}

/** Deletes one key. A missing key is not an error. */
export async function deleteKv(caller: Caller, key: string, options: CallOptions): Promise<void> {
  await askFor(caller, { ...options, method: 'DELETE', path: kvPath(key) }, z.boolean());
}

function freshnessOf({ asked, headers }: Answered): Freshness {
  const read = freshness.safeParse(Object.fromEntries(headers));
  if (read.success) return read.data;
  throw new MemberUnreadable(
    asked,
    `header ${String(read.error.issues[0]?.path[0])}: missing or not as expected`,
  );
}

function kvPath(key: string): string {
  return `/v1/kv/${key.split('/').map(encodeURIComponent).join('/')}`;
}
