import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { SnapshotDamaged } from './encryption.js';
import { saveSnapshot } from './save.js';
import { openSnapshot, readKeyLocation, snapshotFolder, type SnapshotStore } from './store.js';

const location = { region: 'eu-central-1', bucket: 'state', prefix: 'moult/prod/kv/' };
const secret = Buffer.alloc(32, 7);
const partBytes = 64 * 1024;
const sealedBytes = partBytes + 28;

let folder: string;
let path: string;
let store: SnapshotStore;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'moult-store-'));
  path = join(folder, 'a.db');
  store = snapshotFolder(folder, '.db', () => Promise.resolve({ location, secret }));
});

afterEach(() => rmSync(folder, { recursive: true }));

/** Stores the content in chunks that do not end where a part does. */
function keep(content: Buffer): Promise<void> {
  return store.keep('a', async (sink) => {
    for (let at = 0; at < content.length; at += 50_001) await sink.write(content.subarray(at, at + 50_001));
  });
}

async function readAll(key = secret): Promise<Buffer> {
  await using file = await openSnapshot(path, () => Promise.resolve(key));
  return await buffer(file.bytes());
}

test.each([0, 40, partBytes, 16 * partBytes, 33 * partBytes + 5])(
  'a snapshot of %i bytes is stored encrypted, and read whole or in pieces',
  async (size) => {
    const content = randomBytes(size);
    await keep(content);
    expect(await readKeyLocation(path)).toEqual(location);
    expect(readFileSync(path).includes(content.subarray(-32))).toBe(size === 0);
    expect((await readAll()).equals(content)).toBe(true);
    await using file = await store.open('a');
    expect(file?.size).toBe(size);
    for (const at of [partBytes - 3, 2 * partBytes, 7, size, Math.max(size - 9, 0)])
      expect(await file?.read(at, 100)).toEqual(content.subarray(at, at + 100));
  },
);

test('an unencrypted snapshot of an older Moult is read without a key', async () => {
  writeFileSync(path, 'old data');
  await using file = await snapshotFolder(folder, '.db', () => Promise.reject(new Error('no key'))).open('a');
  expect(String(await file?.read(0, 100))).toBe('old data');
  expect(await readKeyLocation(path)).toBeNull();
});

test('a snapshot in the first version of the format is read', async () => {
  path = join(import.meta.dirname, '../../testdata/encrypted-snapshot-1.bin');
  expect(String(await readAll())).toBe('the data');
});

const damages: Record<string, (header: Buffer, parts: readonly Buffer[]) => readonly Buffer[]> = {
  'is cut between two parts': (header, parts) => [header, ...parts.slice(0, 2)],
  'is cut within a part': (header, parts) => [header, Buffer.concat(parts).subarray(0, sealedBytes + 99)],
  'has two parts swapped': (header, parts) => [header, ...parts.slice(0, 2).toReversed(), ...parts.slice(2)],
  'has another header': (header, parts) => [Buffer.from(String(header).replace('prod', 'test')), ...parts],
  'has half a header': (header) => [header.subarray(0, 40)],
};

test.each(Object.entries(damages))('a damaged snapshot is refused: it %s', async (_, damage) => {
  await keep(randomBytes(2 * partBytes + 10));
  const stored = readFileSync(path);
  const start = stored.indexOf('}\n') + 2;
  const parts = [0, 1, 2].map((at) =>
    stored.subarray(start + at * sealedBytes, start + (at + 1) * sealedBytes),
  );
  writeFileSync(path, Buffer.concat(damage(stored.subarray(0, start), parts)));
  await expect(readAll()).rejects.toThrow(SnapshotDamaged);
});

test('a wrong key and a later format are refused', async () => {
  await keep(Buffer.from('data'));
  await expect(readAll(Buffer.alloc(32))).rejects.toThrow('its key is wrong');
  writeFileSync(path, 'moult encrypted snapshot\n{"version":2}\n');
  await expect(readAll()).rejects.toMatchObject({ reasons: ['newer-format'] });
});

test('a resumed run replaces a snapshot that it cannot decrypt', async () => {
  await keep(Buffer.from('old'));
  writeFileSync(path, readFileSync(path).subarray(0, -1));
  const verdict = await saveSnapshot(
    store,
    { name: 'a', atLeast: 1 },
    {
      receive: (sink) => sink.write(Buffer.from('new')),
      inspect: () => Promise.resolve({ kind: 'good' } as const),
      reached: () => 1,
      counts: 'index',
    },
  );
  expect([verdict.kind, String(await readAll())]).toEqual(['good', 'new']);
});
