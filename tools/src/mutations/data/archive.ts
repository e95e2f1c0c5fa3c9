import type { DataInvariant, Mutation } from '../mutation.js';

/** Returns a builder of mutations in one file, which one test file kills. */
function target(
  file: string,
  tests: string,
): (rule: string, find: string, put: string, test: string) => Mutation {
  return (rule, find, put, test) => ({ rule, file, find, put, test: [`${tests}.test.ts`, test] });
}

const [scripts, scriptTests] = ['images/postgres/cluster/archive/archive', 'images/postgres/src/archive'];
const operator = 'packages/operator/src';
const schedule = target(`${scripts}-schedule.sh`, scriptTests);
const recovery = target(`${scripts}-recovery.sh`, scriptTests);
const role = target('infra/cluster-stack/src/instance-role.ts', 'infra/cluster-stack/src/stack-extras');
const stages = target(`${operator}/backup/archive-data.ts`, `${operator}/backup/point-in-time`);

/** Invariants of point-in-time recovery. */
export const archiveInvariants: readonly DataInvariant[] = [
  {
    id: 'whole-archive',
    rules: [
      schedule('a needed history stays', '.at < $needed', '.at < $start', 'retention'),
      schedule('an error is no empty archive', '.status.code == 99', 'false', 'unreadable'),
      recovery('an early end needs consent', 'die "the archive ends', ': "', 'ends early'),
      role('nodes reach no state', '${bucket}/${folder}/*', '${bucket}/*', 'own archive'),
    ],
    callSites: [stages('the recovery comes first', '(await this.#recover()).summary', '1', 'stops no')],
  },
];
