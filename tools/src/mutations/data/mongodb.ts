import type { DataInvariant } from '../mutation.js';

const configure = 'images/mongodb/cluster/files/mongodb-configure';
const tests = 'images/mongodb/src/scripts.test.ts';

/** Invariants that protect acknowledged writes in a MongoDB replica set. */
export const mongodbInvariants: readonly DataInvariant[] = [
  {
    id: 'mongodb-no-empty-member',
    rules: [
      {
        rule: 'an empty member starts only in a new cluster',
        file: configure,
        find: '[ "$initialise" = "$volume" ]',
        put: 'true',
        test: [tests, 'is refused in an existing cluster'],
      },
      {
        rule: 'a volume that has held data never starts empty',
        file: configure,
        find: '[ ! -e "$mongodb_volume/founded" ]',
        put: 'true',
        test: [tests, 'is refused despite the tag'],
      },
    ],
    callSites: [
      {
        rule: 'the first start marks the volume',
        file: 'images/mongodb/cluster/files/mongodb-founded',
        find: 'mark_founded',
        put: 'true',
        test: [tests, 'marks only a volume with data'],
      },
    ],
  },
];
