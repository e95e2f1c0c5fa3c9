import type { DataInvariant } from '../mutation.js';

/** Invariants of what Moult concludes about nodes and their images. */
export const evidenceInvariants: readonly DataInvariant[] = [
  {
    id: 'errors-are-not-evidence',
    rules: [
      {
        rule: 'only a missing file is absent',
        file: 'packages/aws/src/guest/scripts/preamble.ts',
        find: "*'No such file or directory')",
        put: '*)',
        test: ['packages/aws/src/guest/scripts/status.test.ts', 'is unreadable, not empty'],
      },
      {
        rule: 'a silent member may be serving',
        file: 'packages/rolling-upgrade/src/plan/diagnosis.ts',
        find: 'instance !== null && !isDown',
        put: 'false && !isDown',
        test: ['packages/rolling-upgrade/src/plan/diagnosis.test.ts', 'a member that only times out'],
      },
      {
        rule: 'a slow flush is awaited',
        file: 'packages/aws/src/guest/scripts/stop-service.ts',
        find: '[ $? != 124 ]',
        put: 'true',
        test: ['packages/aws/src/guest/scripts/unreadable-volume.test.ts', 'whose flush is slow'],
      },
    ],
    callSites: [
      {
        rule: 'status checks the identity file',
        file: 'packages/aws/src/guest/scripts/status.ts',
        find: 'read_fails cat',
        put: 'false',
        test: ['packages/aws/src/guest/scripts/status.test.ts', 'is unreadable, not empty'],
      },
      {
        rule: 'a person decides about a silent member',
        file: 'packages/rolling-upgrade/src/plan/diagnosis.ts',
        find: 'if (unknown.length > 0) return leaveToPerson(unknown);',
        put: '',
        test: ['packages/rolling-upgrade/src/plan/diagnosis.test.ts', 'a member that only times out'],
      },
    ],
  },
  {
    id: 'remembered-roots',
    rules: [
      {
        rule: 'the data volume is the same',
        file: 'packages/operator/src/adopted/remembered-roots.ts',
        find: 'one.dataVolume === dataVolume',
        put: 'true',
        test: [
          'packages/operator/src/adopted/remembered-roots.test.ts',
          'an old root volume is not inherited',
        ],
      },
      {
        rule: 'the root volume is known',
        file: 'packages/operator/src/adopted/remembered-roots.ts',
        find: 'volume === attached',
        put: 'true',
        test: [
          'packages/operator/src/adopted/remembered-roots.test.ts',
          'an old root volume is not inherited',
        ],
      },
      {
        rule: 'the snapshot exists',
        file: 'packages/operator/src/adopted/remembered-roots.ts',
        find: 'snapshots.some(({ id }) => id === snapshot)',
        put: 'true',
        test: [
          'packages/operator/src/adopted/remembered-roots.test.ts',
          'an old root volume is not inherited',
        ],
      },
    ],
    callSites: [
      {
        rule: 'release stores the history',
        file: 'packages/operator/src/commands/release/run.ts',
        find: 'await rememberRoots(account, cluster, last.progress);',
        put: '',
        test: [
          'packages/operator/src/adopted/remembered-roots.test.ts',
          'a node that was rolled back keeps its image',
        ],
      },
      {
        rule: 'adopt checks the history',
        file: 'packages/operator/src/adopted/adopt.ts',
        find: 'await inheritRoots(account, cluster, survey);',
        put: '',
        test: [
          'packages/operator/src/adopted/remembered-roots.test.ts',
          'an old root volume is not inherited',
        ],
      },
    ],
  },
  {
    id: 'revoked-for-adopted',
    rules: [
      {
        rule: 'the status tag is read',
        file: 'packages/aws/src/adopted/image-fit.ts',
        find: "? 'revoked' : 'released'",
        put: "? 'released' : 'released'",
        test: ['packages/operator/src/adopted/remembered-roots.test.ts', 'revoked after the plan'],
      },
    ],
    callSites: [
      {
        rule: 'the image is checked before each node',
        file: 'packages/operator/src/adopted/adopted-target.ts',
        find: '...(await findRevokedImage(account, plan.image.id, ports.journal, of)),',
        put: '',
        test: ['packages/operator/src/adopted/remembered-roots.test.ts', 'revoked after the plan'],
      },
    ],
  },
];
