import { describe, expect, it } from 'vitest';
import { readOrder, type WithSession } from './order.js';
import type { Session } from './session.js';

/** A fake database with indexes of these sizes in pages. `check` is called when an index is read. */
function database(
  pages: readonly number[],
  check: (index: number) => void,
  isTrusted = true,
): WithSession & { ms: number[] } {
  const query: Session['query'] = (text, [index] = []) =>
    Promise.resolve().then(() => {
      if (text.includes('as pages'))
        return pages.map((one, id) => ({ id, name: `index ${String(id)}`, pages: one, isBtree: true }));
      if (text.includes('pg_extension')) return [{ check: 'public.bt_index_check', isTrusted }];
      if (text.includes('public.bt_index_check')) check(Number(index));
      return [];
    });
  const ms: number[] = [];
  const withSession: WithSession = (moreMs, work) => {
    ms.push(moreMs);
    return work({ query });
  };
  return Object.assign(withSession, { ms });
}

describe('the order of indexes', () => {
  it('is checked once per index, even if the connection breaks', async () => {
    const read: number[] = [];
    const breaking = database([1, 1, 1], (index) => {
      read.push(index);
      if (read.length === 2) throw new Error('the connection broke');
    });
    const passed = new Set<number>();
    await expect(readOrder(breaking, passed)).rejects.toThrow('the connection broke');
    expect(await readOrder(breaking, passed)).toEqual({ kind: 'right' });
    expect(read).toEqual([0, 1, 1, 2]);
  });

  it('calls no function of the database’s owner', async () => {
    const [inner, firstQueries] = [database([1], () => undefined), new Map<number, string>()];
    const recording: WithSession = (moreMs, work) =>
      inner(moreMs, ({ query }) =>
        work({
          query: (text, values) => {
            firstQueries.set(moreMs, firstQueries.get(moreMs) ?? text);
            return query(text, values);
          },
        }),
      );
    await readOrder(recording, new Set());
    expect([...firstQueries.values()]).toEqual([
      'set search_path = pg_catalog',
      'set search_path = pg_catalog',
    ]);
  });

  it('is not checked with an amcheck that an application could replace', async () => {
    const read: number[] = [];
    const order = await readOrder(
      database([1], (index) => read.push(index), false),
      new Set(),
    );
    expect([order.kind, read]).toEqual(['unread', []]);
  });

  it('gets a longer deadline for large indexes, within the limit of a timer', async () => {
    const large = database([...Array.from({ length: 20 }, () => 10), 5_000_000, 2 ** 40], () => undefined);
    expect(await readOrder(large, new Set())).toEqual({ kind: 'right' });
    expect(large.ms).toEqual([0, 200, 86_400_000]);
  });
});

/** A fake database without amcheck, whose one GIN index has a key with these properties. */
function withGinIndex({ isCheckable = true, used = 'tags', wrong = false, table = {} }): WithSession {
  const key = { table: 't', condition: 'true', key: 'k', isArray: true, isCheckable, witnesses: ['tags'] };
  const answers: readonly (readonly [string, readonly unknown[]])[] = [
    ['as pages', [{ id: 1, name: 'tags', pages: 1, isBtree: false }]],
    ['as witnesses', [key]],
    ['as "hasReader"', [{ usesForeignCode: false, needsReader: true, hasReader: true, ...table }]],
    [
      'moult_read($1) explain',
      [{ plan: { 'Index Name': used, 'Index Cond': 'k @> ARRAY[moult_keys.moult_value]' } }],
    ],
    ['moult_read($1) select', [{ wrong }]],
  ];
  const query: Session['query'] = (text, values = []) =>
    Promise.resolve(answers.find(([part]) => [text, ...values].join(' ').includes(part))?.[1] ?? []);
  return (_, work) => work({ query });
}

it.each([
  ['finds every row', {}, 'right'],
  ['misses a row', { wrong: true }, 'wrong'],
  ['would take too long', { isCheckable: false }, 'unread'],
  ["is beside an application's function", { table: { usesForeignCode: true } }, 'unread'],
  ['could be read only as the superuser', { table: { hasReader: false } }, 'unread'],
  ['is not used by the lookups', { used: 'hashed' }, 'unread'],
])('a GIN index that %s is judged by its lookups', async (_, index, kind) => {
  expect(await readOrder(withGinIndex(index), new Set())).toMatchObject({ kind });
});
