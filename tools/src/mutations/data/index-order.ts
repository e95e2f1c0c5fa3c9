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
      mutate(
        'a missed row is wrong',
        'key-lookups.ts',
        ['z.boolean().parse(await read(statement))', 'false'],
        'misses a row',
      ),
      mutate(
        'no foreign code runs',
        'safe-reads.ts',
        ['(table.usesForeignCode)', '(false)'],
        "application's function",
      ),
      mutate(
        'a missing reader is not bypassed',
        'safe-reads.ts',
        ['!table.hasReader', 'false'],
        'only as the superuser',
      ),
      mutate(
        'the superuser reads no table of an application',
        'safe-reads.ts',
        ['await (table.needsReader', 'await (false'],
        'finds every row',
      ),
      mutate(
        'an amcheck that can be replaced is refused',
        'order.ts',
        ['return amcheck.isTrusted', 'return true'],
        'could replace',
      ),
      mutate(
        'another index proves nothing',
        'key-lookups.ts',
        ['one.witnesses.includes(name)', 'true'],
        'not used',
      ),
    ],
    callSites: [
      {
        rule: 'a run prepares the checks',
        file: 'packages/postgres-probe/src/driver/driver.ts',
        find: 'await client.prepareOrderChecks',
        put: 'if (false) await client.prepareOrderChecks',
        test: ['packages/postgres-probe/src/driver/order-checks.test.ts', 'a run prepares the primary'],
      },
      mutate(
        'other indexes than B-trees are read',
        'order.ts',
        ['await compare(session, read, id)', "'right'"],
        'misses a row',
      ),
    ],
  },
];
