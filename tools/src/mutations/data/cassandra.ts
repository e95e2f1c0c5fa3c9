import type { DataInvariant } from '../mutation.js';

const configure = 'images/cassandra/cluster/files/cassandra-configure';
const functions = 'images/cassandra/cluster/files/service.sh';
const tests = 'images/cassandra/src/scripts.test.ts';

/** Invariants that protect the data of a Cassandra node. */
export const cassandraInvariants: readonly DataInvariant[] = [
  {
    id: 'cassandra-own-data',
    rules: [
      {
        rule: 'an empty node starts only in a new cluster',
        file: configure,
        find: '[ "$initialise" = "$volume" ]',
        put: 'true',
        test: [tests, 'is refused in an existing cluster'],
      },
      {
        rule: 'a volume that has held data never starts empty',
        file: configure,
        find: '[ ! -e "$cassandra_volume/founded" ]',
        put: 'true',
        test: [tests, 'is refused despite the tag'],
      },
      {
        rule: 'an older mode never opens files of 5.0',
        file: functions,
        find: '[ "$now" -lt 2 ]',
        put: 'false',
        test: [tests, 'does not return from UPGRADING'],
      },
      {
        rule: 'no storage compatibility mode is skipped',
        file: functions,
        find: '[ "$now" -gt $((before + 1)) ]',
        put: 'false',
        test: [tests, 'does not skip a mode'],
      },
    ],
    callSites: [
      {
        rule: 'every start checks the version',
        file: configure,
        find: '[ -z "$problem" ]',
        put: 'true',
        test: [tests, 'does not return from UPGRADING'],
      },
    ],
  },
];
