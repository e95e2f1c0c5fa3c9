import type { LaterEvent } from '@moult/operator/internal';
import { catalogue } from '@moult/operator/internal/catalogue';
import { type Entry, parseEntry } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { captureOutput } from '../testing/capture-output.js';
import { present } from './present.js';

function capture(name: string, options: Record<string, unknown>, run: Parameters<typeof present>[1]) {
  const command = catalogue.find((one) => one.name === name) ?? expect.unreachable();
  return captureOutput(() => present({ command, options, operands: {}, target: 'prod' }, run));
}

const entry: Entry = {
  seq: 7,
  id: 'e7',
  at: 0,
  by: 'ada',
  fact: { kind: 'step-passed', subject: 'kv-1', step: 'prove', says: 'ok' },
};

interface JournalListeners {
  readonly onEntry?: (entry: Entry) => void;
  readonly onLaterEvent?: (event: LaterEvent) => void;
}

function runJournal({ onEntry, onLaterEvent }: JournalListeners = {}): Promise<readonly Entry[]> {
  const at = '1970-01-02T00:00:00.000Z';
  onEntry?.(entry);
  onLaterEvent?.({ at, by: 'bob', run: 'r', kind: 'finished', subject: 'cluster settings', says: 'a\nb' });
  return Promise.resolve([entry]);
}

test('journal prints one line for each entry and each later event to standard output', async () => {
  const { stdout, stderr } = await capture('journal', {}, runJournal);
  expect(stderr).toBe('');
  expect(stdout.trimEnd().split('\n')).toEqual([
    '   7  1970-01-01T00:00:00  step-passed       kv-1 prove                      ok  (ada)',
    expect.stringMatching(/^ {3}- {2}1970-01-02T00:00:00 {2}finished +cluster settings +a.+b {2}\(bob\)$/),
  ]);
});

test('every line of journal --json is an entry that can be read back', async () => {
  const { stdout } = await capture('journal', { json: true }, runJournal);
  expect(
    stdout
      .trimEnd()
      .split('\n')
      .map((line) => parseEntry(line)),
  ).toEqual([entry]);
});

test('backup list --json prints only the array of backups', async () => {
  const list = { label: 'prod/kv', environment: 'prod', backups: [{ id: 'b-1' }], unrestorable: ['b-1'] };
  const { stdout } = await capture('backup', { json: true }, () => Promise.resolve(list));
  expect(JSON.parse(stdout)).toEqual([{ id: 'b-1' }]);
});
