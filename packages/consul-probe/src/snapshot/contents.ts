import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { Decoder } from '@msgpack/msgpack';
import { z } from 'zod';
import { streamFile } from './archive-file.js';
import { recordTypes, selectRecords } from './records.js';

/** A session in a snapshot. */
export interface StoredSession {
  readonly id: string;
  readonly name: string;
  readonly node: string;
  /** Whether its end deletes the keys that it has locked, instead of releasing them. */
  readonly deletesKeys: boolean;
  /** The keys that it has locked. */
  readonly locks: readonly string[];
}

/** The public part of a service mesh CA. */
export interface MeshRoot {
  /** The active root's certificate, as PEM. */
  readonly certificate: string;
  readonly trustDomain: string;
  /** The certificates of the earlier roots that servers still trust. */
  readonly retired?: readonly string[];
}

/** Consul encodes binary values as strings too, so strings are decoded only where a schema asks for one. */
const text = z.instanceof(Uint8Array).transform((bytes) => Buffer.from(bytes).toString());

const sessionSchema = z.object({ ID: text, Name: text, Node: text, Behavior: text });
const lockedSchema = z.object({ Key: text, Session: text });
const rootSchema = z.object({ Active: z.boolean(), RootCert: text });
const configurationSchema = z.object({ ClusterID: text });
const checkSchema = z.object({ Address: text, Check: z.object({ CheckID: text, Status: text }) });

const decoder = new Decoder({ rawStrings: true });

const decode = (record: Buffer): unknown => decoder.decode(record.subarray(1));

const parse = <Value>(schema: z.ZodType<Value>, record: Buffer): Value => schema.parse(decode(record));

/** Passes each record of a verified snapshot to `visit`, without keeping it in memory. */
async function visitRecords(
  snapshot: Uint8Array,
  visit: (type: number, record: Buffer) => void,
): Promise<void> {
  const selected = selectRecords(streamFile(snapshot, 'state.bin'), (type, record) => {
    if (type !== 'header') visit(type, record);
    return false;
  });
  await finished(Readable.from(selected).resume());
}

/** Lists the sessions of a verified snapshot with their locks. */
export async function readSessions(snapshot: Uint8Array): Promise<readonly StoredSession[]> {
  const sessions = new Map<string, StoredSession & { readonly locks: string[] }>();
  await visitRecords(snapshot, (type, record) => {
    if (type === recordTypes.session) {
      const { ID: id, Name: name, Node: node, Behavior } = parse(sessionSchema, record);
      sessions.set(id, { id, name, node, deletesKeys: Behavior === 'delete', locks: [] });
    }
    // Consul writes all sessions before the first key.
    if (type === recordTypes.key && sessions.size > 0) {
      // Few keys are locked, and the schema would take most of the time.
      const entry = decode(record) as { readonly Session?: Uint8Array };
      if ((entry.Session?.length ?? 0) === 0) return;
      const { Key, Session } = lockedSchema.parse(entry);
      sessions.get(Session)?.locks.push(Key);
    }
  });
  return [...sessions.values()];
}

/** Reads the active root of a verified snapshot's service mesh CA. Null if it has none. */
export async function readMeshRoot(snapshot: Uint8Array): Promise<MeshRoot | null> {
  const roots: z.infer<typeof rootSchema>[] = [];
  let trustDomain = '';
  await visitRecords(snapshot, (type, record) => {
    if (type === recordTypes.caRoot) roots.push(parse(rootSchema, record));
    if (type === recordTypes.caConfiguration)
      trustDomain = `${parse(configurationSchema, record).ClusterID}.consul`;
  });
  const active = roots.find(({ Active }) => Active);
  const retired = roots.filter(({ Active }) => !Active).map(({ RootCert }) => RootCert);
  return active === undefined ? null : { certificate: active.RootCert, trustDomain, retired };
}

/** Lists the addresses of the agents that were alive when a verified snapshot was taken, including the servers. */
export async function readAgentAddresses(snapshot: Uint8Array): Promise<readonly string[]> {
  const addresses: string[] = [];
  await visitRecords(snapshot, (type, record) => {
    if (type !== recordTypes.registration || !record.includes('serfHealth')) return;
    try {
      const { Address, Check } = parse(checkSchema, record);
      if (Check.CheckID === 'serfHealth' && Check.Status === 'passing') addresses.push(Address);
    } catch {
      // Applications choose the content of these records, so one that cannot be decoded must not stop a restore.
    }
  });
  return addresses;
}
