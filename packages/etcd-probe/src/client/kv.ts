import type { CallOptions } from '@moult/member-probe';
import { z } from 'zod';
import { askFor, type Caller } from './ask.js';
import { count } from './wire.js';

/** The consistency of a read. `linearizable`: confirmed by a quorum. `serializable`: from the queried member's own data. */
export type Consistency = 'linearizable' | 'serializable';

/** A key and its value. */
export interface KeyValue {
  readonly key: string;
  readonly value: Uint8Array;
  /** The revisions at which the key was created and last modified. They are equal on every member with the same history. */
  readonly createRevision: number;
  readonly modRevision: number;
}

/** The result of a read. A missing key gives an empty list, not an error. */
export interface KeysRead {
  readonly entries: readonly KeyValue[];
  /** The current revision of the responding member's data. */
  readonly revision: number;
}

const header = z.object({ revision: count });
const bytes = z
  .base64()
  .default('')
  .transform((text) => Buffer.from(text, 'base64'));
const keys: z.ZodType<KeysRead> = z
  .object({
    header,
    kvs: z
      .array(z.object({ key: bytes, value: bytes, create_revision: count, mod_revision: count }))
      .default([]),
  })
  .transform((read) => ({
    revision: read.header.revision,
    entries: read.kvs.map((one) => ({
      key: one.key.toString('utf8'),
      value: one.value,
      createRevision: one.create_revision,
      modRevision: one.mod_revision,
    })),
  }));

/** Reads one key (`what.key`) or all keys that start with a prefix (`what.prefix`, not empty). */
export function readKv(
  caller: Caller,
  what: { readonly key: string } | { readonly prefix: string },
  consistency: Consistency,
  options: CallOptions,
): Promise<KeysRead> {
  const range =
    'key' in what
      ? { key: base64(what.key) }
      : { key: base64(what.prefix), range_end: endOfPrefix(what.prefix) };
  const body = { ...range, serializable: consistency === 'serializable' };
  return askFor(caller, { ...options, path: '/v3/kv/range', body }, keys);
}

/** Writes a key unconditionally and returns the revision of the write. */
export async function writeKv(
  caller: Caller,
  { key, value }: { readonly key: string; readonly value: string | Uint8Array },
  options: CallOptions,
): Promise<number> {
  const body = { key: base64(key), value: base64(value) };
  return (await askFor(caller, { ...options, path: '/v3/kv/put', body }, z.object({ header }))).header
    .revision;
}

/** A conditional write. `modRevision` is the key's expected last revision, or 0 if it must not exist. */
export interface Unchanged {
  readonly key: string;
  readonly value: string | Uint8Array;
  readonly modRevision: number;
}

/** Writes a key if its revision is still the expected one. Otherwise returns `lost` and writes nothing. */
export async function writeKvIf(
  caller: Caller,
  { key, value, modRevision }: Unchanged,
  options: CallOptions,
): Promise<'written' | 'lost'> {
  const body = {
    compare: [{ key: base64(key), target: 'MOD', result: 'EQUAL', mod_revision: String(modRevision) }],
    success: [{ request_put: { key: base64(key), value: base64(value) } }],
  };
  const schema = z.object({ succeeded: z.boolean().default(false) });
  const { succeeded } = await askFor(caller, { ...options, path: '/v3/kv/txn', body }, schema);
  return succeeded ? 'written' : 'lost';
}

/** Deletes one key. A missing key is not an error. */
export async function deleteKv(caller: Caller, key: string, options: CallOptions): Promise<void> {
  await askFor(
    caller,
    { ...options, path: '/v3/kv/deleterange', body: { key: base64(key) } },
    z.object({ header }),
  );
}

function base64(value: string | Uint8Array): string {
  return Buffer.from(value).toString('base64');
}

/** The base64 `range_end` for a prefix: the prefix with its last byte incremented. UTF-8 never ends in 0xff. */
export function endOfPrefix(prefix: string): string {
  const end = Buffer.from(prefix);
  const last = end.at(-1);
  if (last === undefined) throw new Error('the prefix must not be empty, because it would match every key');
  end[end.length - 1] = last + 1;
  return end.toString('base64');
}
