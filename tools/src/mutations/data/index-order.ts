import type { DataInvariant, Mutation } from '../mutation.js';

const client = 'packages/postgres-probe/src/client';

/** Builds a mutation of the index check, which its tests of a GIN index kill. */
function mutate(rule: string, file: string, [find, put]: readonly [string, string], test: string): Mutation {
  return { rule, file: `${client}/${file}`, find, put, test: [`${client}/order.test.ts`, test] };
}

/** The invariant that no index is trusted after a change of locales unless it was checked. */
export const indexOrderInvariants: readonly DataInvariant[] = [
  {
    id: 'checked-index-order',
    rules: [
      mutate('a missed row is wrong', 'key-lookups.ts', ['row?.wrong !== false', 'false'], 'misses a row'),
      mutate('no foreign code runs', 'key-lookups.ts', ['=> !isCheckable', '=> false'], 'read safely'),
      mutate(
        'another index proves nothing',
        'key-lookups.ts',
        ['one.witnesses.includes(name)', 'true'],
        'not used',
      ),
    ],
    callSites: [
      mutate(
        'other indexes than B-trees are read',
        'order.ts',
        ['await lookUpKeys(session, id)', "'right'"],
        'misses a row',
      ),
    ],
  },
];
