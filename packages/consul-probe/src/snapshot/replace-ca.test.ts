import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { inspectSnapshot } from './inspect.js';
import { readCa, replaceCa } from './replace-ca.js';

const recorded = await readFile(join(import.meta.dirname, '../../testdata/snapshots/consul-1.8.7.snap.gz'));
const none = Buffer.alloc(0);

/**
 * Snapshot records of a random CA: a root certificate, a provider state and a configuration. Each is large enough to span several
 * decompressed chunks.
 */
const newCa = (): Buffer =>
  Buffer.concat([13, 14, 15].flatMap((type) => [Buffer.of(type, 0xc6, 0, 2, 0, 0), randomBytes(0x2_0000)]));

const inspect = (snapshot: Uint8Array) => inspectSnapshot(Readable.from([snapshot]));

test('a snapshot with another CA is valid, and has nothing of its previous one', async () => {
  const [source, target] = [newCa(), newCa()];
  const replaced = await replaceCa(await replaceCa(recorded, source), target);
  expect(target.equals(await readCa(replaced))).toBe(true);
  expect(gunzipSync(replaced).includes(source.subarray(6, 38))).toBe(false);
  const before = await inspect(recorded);
  expect(await inspect(replaced)).toEqual({ ...before, stateBytes: expect.any(Number) as number });
  expect(await inspect(await replaceCa(replaced, none))).toEqual(before);
});

test('a damaged archive is rejected', async () => {
  await expect(replaceCa(recorded.subarray(0, recorded.length / 2), none)).rejects.toThrow();
});

test('a revoked token is left out, but no other record that mentions it', async () => {
  const record = (type: number, text: string): Buffer =>
    Buffer.concat([Buffer.of(type, 0xa0 + text.length), Buffer.from(text)]);
  const [revoked, valid, key] = [record(17, 'accessor-1'), record(17, 'accessor-2'), record(2, 'accessor-1')];
  const source = await replaceCa(recorded, Buffer.concat([revoked, valid, key]));
  const state = gunzipSync(await replaceCa(source, none, ['accessor-1']));
  expect([revoked, valid, key].map((one) => state.includes(one))).toEqual([false, true, true]);
});
