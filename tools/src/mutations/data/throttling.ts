import type { DataInvariant } from '../mutation.js';
import { operator } from './files.js';

const tests = 'packages/operator/src/commands/throttling.test.ts';

/** Invariants for AWS calls outside the engine that are throttled or fail. */
export const throttlingInvariants: readonly DataInvariant[] = [
  {
    id: 'throttled-calls',
    rules: [
      {
        rule: 'only a throttled call is repeated',
        file: 'packages/aws/src/calls/throttle-retry.ts',
        find: '!isThrottled ||',
        put: 'attempt > 1 ||',
        test: [tests, 'a snapshot whose response was lost'],
      },
    ],
    callSites: [
      {
        rule: 'work under the lease repeats throttled calls',
        file: operator.withClusterLease,
        find: '= withThrottleRetry(',
        put: '= ((clients) => clients)(',
        test: [tests, 'ends the same if every AWS call is throttled'],
      },
      {
        rule: 'a failed cleanup does not cost a verified backup',
        file: 'packages/operator/src/backup/volume-backup.ts',
        find: 'removeSourceVolumes(leased, temporary)',
        put: 'temporary.removeAll()',
        test: [tests, 'a verified backup is stored although'],
      },
    ],
  },
];
