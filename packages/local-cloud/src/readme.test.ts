import { readFile, writeFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { ownedActions, refusedActions } from './actions/index.js';

const readme = new URL('../README.md', import.meta.url);
const [begin, end] = ['<!-- actions:begin -->', '<!-- actions:end -->'];

const sorted = (names: Iterable<string>): string => [...names].sort().join(', ');

test('the README lists the implemented and refused actions (UPDATE_README=1 regenerates them)', async () => {
  const lists = `**Implemented:** ${sorted(ownedActions.keys())}.\n\n**Refused:** ${sorted(refusedActions)}.`;
  const text = await readFile(readme, 'utf8');
  const [before = '', rest = ''] = text.split(begin);
  const [listed = '', after = ''] = rest.split(end);
  if (process.env['UPDATE_README'] === '1') {
    await writeFile(readme, `${before}${begin}\n\n${lists}\n\n${end}${after}`);
    return;
  }
  expect(listed.trim()).toBe(lists);
});

test('no action is both implemented and refused', () => {
  expect([...refusedActions].filter((name) => ownedActions.has(name))).toEqual([]);
});
