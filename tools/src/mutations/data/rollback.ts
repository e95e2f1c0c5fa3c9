import type { DataInvariant } from '../mutation.js';
import { operator } from './files.js';

/** Invariants of `rollback` on a cluster that Moult created. */
export const rollbackInvariants: readonly DataInvariant[] = [
  {
    id: 'rollback-target',
    rules: [
      {
        rule: 'a stopped run that changes no image is not rolled back to an older one',
        file: operator.runOrigin,
        find: 'record.keepsImage === true ? reached : record.from',
        put: 'record.from',
        test: [operator.runOriginTest, 'the image to roll back to after'],
      },
    ],
    callSites: [
      {
        rule: 'rollback uses the recorded image',
        file: operator.provisionedCluster,
        find: "options.rollbackTo === 'previous-release'",
        put: 'true',
        test: [operator.rollbackTest, 'after a bad image of the same release'],
      },
      {
        rule: 'rollback is checked before the run is aborted',
        file: operator.rollback,
        find: 'await checkBeforeAbort(',
        put: 'void (',
        test: [operator.rollbackTest, 'leaves the journal untouched'],
      },
    ],
  },
];
