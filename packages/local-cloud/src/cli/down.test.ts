import { expect, test } from 'vitest';
import { removeClouds } from './down.js';

/** Runs `down` and returns its output and the force flag that it passed to cleanup. */
async function said(force: boolean, json: boolean): Promise<{ out: string; err: string; forced: unknown }> {
  const heard = { out: '', err: '', forced: undefined as unknown };
  const terminal = {
    stdout: (text: string) => void (heard.out += text),
    stderr: (text: string) => void (heard.err += text),
    exit: () => undefined,
  };
  await removeClouds({ all: true, force, json }, terminal, (options) => {
    heard.forced = options?.force;
    return Promise.resolve([
      { cloudId: 'dead', kind: 'removed', pid: 1 },
      { cloudId: 'living', kind: force ? 'removed' : 'running', pid: 2 },
    ]);
  });
  return heard;
}

test('a running cloud is spared and reported, with the option that removes it', async () => {
  expect(await said(false, false)).toEqual({
    out: '',
    forced: false,
    err: 'dead: removed.\nliving: still running (process 2), so it was kept; --force removes it too.\n',
  });
});

test('--force removes it too', async () => {
  expect(await said(true, false)).toMatchObject({ forced: true, err: 'dead: removed.\nliving: removed.\n' });
});

test('--json prints only the data', async () => {
  const { out, err } = await said(false, true);
  expect(err).toBe('');
  expect(JSON.parse(out)).toMatchObject([{ cloudId: 'dead' }, { cloudId: 'living', kind: 'running' }]);
});
