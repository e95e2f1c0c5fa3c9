import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { RunEnd } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { commandHints, describeRunEnd } from '@moult/operator/internal';
import { parseReasons, type Reason, reasonCodes } from '@moult/service';

const root = join(import.meta.dirname, '../../../..');

test.each<[RunEnd, readonly Reason[]]>([
  [{ kind: 'finished', outcome: 'done', left: [] }, []],
  [{ kind: 'finished', outcome: 'aborted', left: [] }, ['aborted']],
  [{ kind: 'finished', outcome: 'aborted', left: ['kv-1'] }, ['aborted', 'aborted-incomplete']],
  [{ kind: 'interrupted', at: 'safe-point' }, ['interrupted', 'stopped-at-safe-point']],
  [{ kind: 'interrupted', at: 'now' }, ['interrupted', 'stopped-at-once']],
  [{ kind: 'paused', because: 'lunch' }, ['paused']],
  [{ kind: 'busy', by: 'ada', until: 0 }, ['busy']],
  [{ kind: 'overtaken', by: 'ada' }, ['overtaken']],
  [{ kind: 'other-plan', hash: 'abc' }, ['other-plan']],
  [{ kind: 'blind', because: 'timeout' }, ['blind']],
])('the end of a run %j has the codes %j, and the next command stays last', (end, reasons) => {
  const { lines } = describeRunEnd(end, commandHints('infra-v2', 'upgrade', 'nx'), 'rollback');
  expect(parseReasons(lines.join('\n'))).toEqual(reasons);
  expect(lines.at(-1)?.startsWith('next: ')).toBe(reasons.length > 0);
});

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
