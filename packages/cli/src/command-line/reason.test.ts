import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseReasons, reasonCodes } from '@moult/service';

const root = join(import.meta.dirname, '../../../..');

test('only whole lines with a known code are parsed', () => {
  expect(parseReasons('reason: busy\n  reason: paused\nreason: newer-code\nthe reason: blind\n')).toEqual([
    'busy',
  ]);
});

test('the reference of messages has every code, and no other', async () => {
  const page = await readFile(join(root, 'docs/reference/messages.md'), 'utf8');
  const items = [...page.matchAll(/^- (`[a-z`, -]+`): /gm)];
  const documented = new Set(items.flatMap(([, codes = '']) => codes.replaceAll('`', '').split(', ')));
  expect([...documented].sort()).toEqual([...reasonCodes].sort());
});

test('no source file constructs a failure without a code', async () => {
  const found: string[] = [];
  for (const folder of (await readdir(join(root, 'packages'))).map((name) => `packages/${name}/src`)) {
    const names = await readdir(join(root, folder), { recursive: true });
    for (const name of names.filter((one) => /(?<!\.test)\.ts$/.test(one)))
      if ((await readFile(join(root, folder, name), 'utf8')).includes('new CommandFailed(')) found.push(name);
  }
  expect(found).toEqual(['command-failed.ts']);
});
