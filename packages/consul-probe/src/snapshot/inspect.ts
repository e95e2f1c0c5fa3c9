import { createHash, type Hash } from 'node:crypto';
import { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { extract, type Header } from 'tar-stream';
import { readMeta, type SnapshotMeta } from './meta.js';

/** The result of inspecting a snapshot: its metadata if it is intact, or a one-sentence description of the defect. */
export type SnapshotVerdict =
  | ({ readonly kind: 'good' } & SnapshotMeta)
  | { readonly kind: 'bad'; readonly because: string };

interface Held {
  readonly name: string;
  readonly size: number;
  readonly hash: Hash;
  /** The content of `meta.json` or `SHA256SUMS`. The large `state.bin` is only hashed, and not kept in memory. */
  readonly content: Uint8Array[];
}

const names: ReadonlySet<string> = new Set(['meta.json', 'state.bin', 'SHA256SUMS']);
/** The size limit of a snapshot's text files, `meta.json` and `SHA256SUMS`. `meta.json` grows by about 150 bytes per server. */
const maxTextBytes = 1024 * 1024;

/**
 * Verifies a snapshot from `GET /v1/snapshot`: a gzipped tar of `meta.json`, `state.bin` and `SHA256SUMS`. It recomputes both checksums but
 * does not interpret the state. Rejects only if the source cannot be read.
 */
export async function inspectSnapshot(source: AsyncIterable<Uint8Array>): Promise<SnapshotVerdict> {
  const held = new Map<string, Held>();
  let arrived = 0;
  const counted = async function* (): AsyncGenerator<Uint8Array> {
    for await (const chunk of source) {
      arrived += chunk.byteLength;
      yield chunk;
    }
  };
  const input = Readable.from(counted(), { objectMode: false });
  const gunzip = createGunzip();
  const archive = extract();
  // Track read errors separately: `pipe` does not propagate them, and they must not be reported as a truncated archive.
  let unread: Error | undefined;
  const fail = (error: Error): void => {
    unread = error;
    archive.destroy(error);
  };
  input.once('error', fail).pipe(gunzip).once('error', fail).pipe(archive);
  try {
    for await (const file of archive) {
      const problem = await hold(held, file);
      if (problem !== null) return bad(problem);
    }
    // zlib silently ignores bytes after the compressed data.
    if (gunzip.bytesWritten !== arrived) return bad('unexpected bytes follow the compressed data');
    return judge(held);
  } catch (error) {
    if (isZlibError(error)) return bad(`the compressed data is damaged (${error.code})`);
    if (unread !== undefined) throw error;
    const isHeader = error instanceof Error && error.message.startsWith('Invalid tar header');
    return bad(isHeader ? 'a file header whose checksum is wrong' : 'the archive is truncated');
  } finally {
    gunzip.destroy();
    input.destroy();
  }
}

/** Hashes one file of the archive. Returns the reason if the file does not belong there. */
async function hold(
  held: Map<string, Held>,
  file: AsyncIterable<unknown> & { readonly header: Header },
): Promise<string | null> {
  const { name, size, type } = file.header;
  if (!names.has(name)) return `an unexpected file ${JSON.stringify(name.slice(0, 80))}`;
  if (type !== 'file') return `${name} is not a plain file`;
  if (held.has(name)) return `${name} appears twice in the archive`;
  const isText = name !== 'state.bin';
  if (isText && size > maxTextBytes) return `${name} is larger than ${String(maxTextBytes)} bytes`;
  const one: Held = { name, size, hash: createHash('sha256'), content: [] };
  held.set(name, one);
  for await (const piece of file as AsyncIterable<Uint8Array>) {
    one.hash.update(piece);
    if (isText) one.content.push(piece);
  }
  return null;
}

function judge(held: ReadonlyMap<string, Held>): SnapshotVerdict {
  const [meta, state, sums] = ['meta.json', 'state.bin', 'SHA256SUMS'].map((name) => held.get(name));
  if (meta === undefined) return bad('meta.json is missing');
  if (state === undefined) return bad('state.bin is missing');
  if (sums === undefined) return bad('SHA256SUMS is missing');
  const expected = readSums(textOf(sums));
  for (const { name, hash } of [meta, state]) {
    const stated = expected.get(name);
    if (stated === undefined) return bad(`SHA256SUMS has no checksum for ${name}`);
    if (stated !== hash.digest('hex')) return bad(`${name} does not match its checksum in SHA256SUMS`);
  }
  const read = readMeta(textOf(meta));
  if (typeof read === 'string') return bad(read);
  if (read.stateBytes !== state.size) {
    return bad(`state.bin has ${String(state.size)} bytes, meta.json says ${String(read.stateBytes)}`);
  }
  return { kind: 'good', ...read };
}

function readSums(text: string): ReadonlyMap<string, string> {
  const lines = text.matchAll(/^([0-9a-f]{64}) {2}(\S+)$/gm);
  return new Map([...lines].map(([, sum = '', name = '']) => [name, sum]));
}

function textOf({ content }: Held): string {
  return Buffer.concat(content).toString('utf8');
}

function isZlibError(error: unknown): error is Error & { code: string } {
  return error instanceof Error && 'code' in error && /^Z_/.test(String(error.code));
}

function bad(because: string): SnapshotVerdict {
  return { kind: 'bad', because };
}
