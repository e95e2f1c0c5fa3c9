import type { DataInvariant, Mutation } from '../mutation.js';

const operator = 'packages/operator/src';

/** Returns a builder of mutations in one file of the operator, which one of its test files kills. */
function target(
  file: string,
  tests: string,
): (rule: string, find: string, put: string, test: string) => Mutation {
  return (rule, find, put, test) => ({
    rule,
    file: `${operator}/${file}.ts`,
    find,
    put,
    test: [`${operator}/${tests}.test.ts`, test],
  });
}

const limit = target('cluster/monitoring', 'cluster/monitoring');
const archive = target('cluster/monitoring', 'cluster/archive-status');
const status = target('cluster/read-commands', 'cluster/monitoring');

/** The invariants of production's defaults. */
export const productionInvariants: readonly DataInvariant[] = [
  {
    id: 'recent-backup',
    rules: [
      limit('production has a limit', 'return needsBackups ?', 'return false ?', 'a default limit'),
      archive('a failing archive is no backup', 'archive?.problems.length === 0', 'archive', 'an old backup'),
    ],
    callSites: [
      status('status applies the limit', 'chooseBackupLimit(command.cluster)', 'undefined', 'first backup'),
    ],
  },
];
