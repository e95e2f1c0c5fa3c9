// @module-tag programs
import { spawnSync } from 'node:child_process';
import { Readable } from 'node:stream';
import type { Transport } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { expect, test } from 'vitest';
import { checkProviderFiles } from './provider-files.js';

const run: NonNullable<ClusterConnection['run']> = (_, script) => {
  const { status } = spawnSync('sh', ['-s', '--', ...(script.arguments ?? [])], { input: script.text });
  return Promise.resolve({ code: status ?? 1, stdout: '', stderr: '' });
};

function check(status: number, text: string) {
  const request: Transport['request'] = () =>
    Promise.resolve({ status, headers: new Map(), body: Readable.from([Buffer.from(text)]) });
  return checkProviderFiles(
    { transport: { label: 'a', request }, token: null, deadlineMs: 5_000 },
    { run },
    'a',
  );
}

test('the files of the CA provider are tested, and its secrets are not', async () => {
  const Config = {
    CAFile: import.meta.filename,
    key_file: '/no such/key.pem',
    CertFile: '',
    Token: 'secret',
  };
  expect((await check(200, JSON.stringify({ Config }))).requirements).toEqual([
    { name: expect.stringContaining(Config.CAFile) as string },
    { name: expect.stringContaining(Config.key_file) as string, problem: expect.any(String) as string },
  ]);
});

test('a disabled mesh needs no file, a denial is unproved, and another error is no result', async () => {
  expect(await check(500, 'Connect must be enabled in order to use this endpoint')).toEqual({
    requirements: [],
  });
  expect((await check(403, 'Permission denied')).unproved).toHaveLength(1);
  await expect(check(500, 'No cluster leader')).rejects.toThrow('leader');
});
