import type { Entry, Journal } from '@moult/rolling-upgrade/internal';
import { deepEqual, equal, rejects } from 'node:assert/strict';
import type { Rule } from './rule.js';

/** A sample journal entry. */
export function entryOf(seq: number, by = 'a'): Entry {
  return { seq, id: `${by}/${seq}`, at: 1, by, fact: { kind: 'paused', because: `entry ${seq}` } };
}

/** The contract tests of a journal. They also run against the engine's in-memory one, so that the two cannot drift apart. */
export function journalRules(make: () => Promise<Journal>): readonly Rule[] {
  const rule = (name: string, holds: (journal: Journal) => Promise<void>): Rule => ({
    name,
    run: async () => holds(await make()),
  });
  return [
    rule('reading an empty journal returns no entries', async (journal) => {
      deepEqual(await journal.read(0), []);
    }),
    rule('entries are read back in order, from any number on', async (journal) => {
      for (let seq = 0; seq < 12; seq += 1) equal(await journal.append(entryOf(seq)), 'appended');
      const all = Array.from({ length: 12 }, (_, seq) => entryOf(seq));
      deepEqual(await journal.read(0), all);
      deepEqual(await journal.read(10), all.slice(10));
      deepEqual(await journal.read(12), []);
    }),
    rule('an existing entry is never overwritten', async (journal) => {
      equal(await journal.append(entryOf(0)), 'appended');
      equal(await journal.append(entryOf(0, 'b')), 'taken');
      equal(await journal.append(entryOf(0)), 'taken');
      deepEqual(await journal.read(0), [entryOf(0)]);
    }),
    rule('exactly one of several concurrent writers of a sequence number succeeds', async (journal) => {
      const writers = ['a', 'b', 'c', 'd', 'e', 'f'];
      const answers = await Promise.all(writers.map((by) => journal.append(entryOf(0, by))));
      equal(answers.filter((answer) => answer === 'appended').length, 1);
      const [winner] = await journal.read(0);
      equal(winner?.by, writers[answers.indexOf('appended')]);
    }),
    rule('a gap is refused', async (journal) => {
      await journal.append(entryOf(0));
      await rejects(journal.append(entryOf(2)), /gap/);
    }),
  ];
}
