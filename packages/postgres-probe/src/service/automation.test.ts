import { expect, test } from 'vitest';
import { describeDisabledAutomation } from './automation.js';

const encode = (text: string) => Buffer.from(text).toString('base64');

/** Describes a copy whose two members both have a record with these pairs of a database and a statement. */
function describeRecord(pairs: readonly (readonly string[])[]) {
  const content = pairs.map((pair) => `${pair.map(encode).join('\t')}\n`).join('');
  return describeDisabledAutomation({ nodes: ['a', 'b'], query: () => Promise.resolve([{ content }]) });
}

test('each statement is printed once and unchanged, below its database', async () => {
  const job = 'update cron.job set active = true where jobid = 1;';
  const feed = 'alter subscription "Fé ""x""" enable;';
  const lines = await describeRecord([
    ['shop', job],
    ['a\nb', feed],
    ['shop', job],
    ['shop', feed],
  ]);
  expect(lines.slice(1)).toEqual([
    '-- in the database "shop"',
    job,
    feed,
    '-- in the database "a\\nb"',
    feed,
  ]);
});

test('nothing is printed for a copy without subscriptions and jobs', async () => {
  expect(await describeRecord([])).toEqual([]);
});
