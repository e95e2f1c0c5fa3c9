import { expect, test } from 'vitest';
import type { CqlMember } from '../client/member.js';
import { readWork } from './work.js';

const rows = [
  { task_id: 't-1', kind: 'validation', completion_ratio: 0.25 },
  { task_id: 't-2', kind: 'compaction', completion_ratio: 0.5 },
];
const streams = [
  { id: 's-1', status: 'start', progress_percentage: 40 },
  { id: 's-2', status: 'success', progress_percentage: 100 },
];
const member: Pick<CqlMember, 'run'> = {
  run: ({ name, row }) =>
    Promise.resolve((name.endsWith('streaming') ? streams : rows).map((one) => row.parse(one))),
};

test('a validation and an open stream are progress of a data repair, and a compaction is not', async () => {
  expect(await readWork(member, { node: 'a', hints: [] }, ['c'], {})).toMatchObject([
    { node: 'c', task: 't-1', done: 0.25 },
    { node: 'c', task: 'a s-1', done: 40 },
  ]);
});

test('fewer hint files are progress of their receiver', async () => {
  const read = async (files: number) =>
    (await readWork(member, { node: 'a', hints: [{ node: 'b', files }] }, [], {}))[0];
  const [before, after] = [await read(5), await read(4)];
  expect(after).toMatchObject({ node: 'b', task: before?.task });
  expect(after?.done).toBeGreaterThan(before?.done ?? Infinity);
});
