import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { downloadSnapshot } from './download.js';

const whole = gunzipSync(
  readFileSync(join(import.meta.dirname, '../../testdata/snapshots/etcd-3.5.16.db.gz')),
);

test('a downloaded snapshot is verified, and never has a name on disk', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'moult-download-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const download = (data: Buffer) =>
    downloadSnapshot(
      {
        receiveSnapshot: async (sink) => {
          expect(readdirSync(folder)).toEqual([]);
          for (const chunk of [data.subarray(0, 100), data.subarray(100)]) await sink.write(chunk);
          return { bytes: data.byteLength, sha256: '' };
        },
      },
      folder,
    );
  await using file = await download(whole);
  expect(whole.equals(await file.read(0, file.size + 1))).toBe(true);
  await expect(download(whole.subarray(512))).rejects.toThrow('damaged');
});
