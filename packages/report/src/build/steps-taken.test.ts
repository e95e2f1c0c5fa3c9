import { expect, test } from 'vitest';
import { exampleParts } from '../test-support/example.js';
import { stepsTaken } from './steps-taken.js';

test.each(['db1.example.com', 'cluster.example.com'])(
  'the steps of a node named %s belong to that node',
  async (name) => {
    const { entries } = await exampleParts();
    const before = stepsTaken(entries).map(({ node }) => node);
    const first = before.find((node) => node !== null);
    const renamed = entries.map((entry) =>
      'subject' in entry.fact && entry.fact.subject === first
        ? { ...entry, fact: { ...entry.fact, subject: name } }
        : entry,
    );
    const after = stepsTaken(renamed).map(({ node }) => node);
    expect(after).toEqual(before.map((node) => (node === first ? name : node)));
    expect(after).toEqual(expect.arrayContaining([name, null]));
  },
);
