import type { DataInvariant } from '../mutation.js';
import { cli } from './files.js';

/** Invariants of `rollback` on a cluster that Moult created. */
export const rollbackInvariants: readonly DataInvariant[] = [
  {
    id: 'rollback-target',
    rules: [
      {
        rule: 'a stopped run that changes no image is not rolled back to an older one',
        file: cli.runOrigin,
        find: 'record.keepsImage === true ? reached : record.from',
        put: 'record.from',
        test: [cli.runOriginTest, 'the image to roll back to after'],
      },
    ],
    callSites: [
      {
        rule: 'rollback uses the recorded image',
        file: cli.rollback,
        find: 'rollbackImage(seen, session.release.name, has)',
        put: 'undefined',
        test: [cli.rollbackTest, 'after a bad image of the same release'],
      },
      {
        rule: 'rollback is checked before the run is aborted',
        file: cli.rollback,
        find: 'await checkBeforeAbort(',
        put: 'void (',
        test: [cli.rollbackTest, 'leaves the journal untouched'],
      },
    ],
  },
];
