import type { DataInvariant } from '../mutation.js';

const configure = 'images/cassandra/cluster/files/cassandra-configure';
const functions = 'images/cassandra/cluster/files/service.sh';
const tests = 'images/cassandra/src/scripts.test.ts';
const service = 'packages/cassandra-probe/src/service';
const operator = 'packages/operator/src/backup';
const scripts = `${service}/recovery-scripts.test.ts`;
const ring = `${operator}/partitioned.test.ts`;

/** Invariants that protect the data of a Cassandra node. */
export const cassandraInvariants: readonly DataInvariant[] = [
  {
    id: 'whole-replicas',
    rules: [
      {
        rule: 'a node joins only after its repair',
        file: `${service}/rebuild.ts`,
        find: "|| die 'the repair has failed'",
        put: '|| :',
        test: [scripts, 'whose repair fails'],
      },
      {
        rule: 'a streamed node does not join by itself',
        file: `${service}/rebuild.ts`,
        find: '-Dcassandra.write_survey=true',
        put: '',
        test: [scripts, 'joins after its repair'],
      },
      {
        rule: 'a copy forgets the original peers',
        file: `${service}/backup.ts`,
        find: '"$1"/peer*',
        put: '',
        test: [scripts, 'neither the identity'],
      },
      {
        rule: 'a backup needs every member',
        file: `${operator}/cluster-state.ts`,
        find: '&& members.length === stack.nodes.length',
        put: '',
        test: [ring, 'while a member is down'],
      },
      {
        rule: 'survivors keep their data',
        file: `${operator}/restore-data.ts`,
        find: '&& !kept.includes(name)',
        put: '',
        test: [ring, 'leaves the survivor'],
      },
      {
        rule: 'a recovery needs a replica of every range',
        file: `${operator}/survivor-replicas.ts`,
        find: "classifyLoss(service, stack, gone) !== 'all'",
        put: 'true',
        test: [ring, 'lost all its replicas'],
      },
      {
        rule: 'empty nodes block other changes',
        file: `${operator}/restore-run.ts`,
        find: "['load'] : ['load', 'start']",
        put: "['load'] : ['load']",
        test: [ring, 'is abandoned before'],
      },
      {
        rule: 'one volume is no copy of a ring',
        file: `${operator}/upgrade-copies.ts`,
        find: 'support.listReplicaSets !== undefined',
        put: 'false',
        test: [`${operator}/backup.test.ts`, 'is not offered as a copy'],
      },
    ],
    callSites: [
      {
        rule: 'clients wait for the whole ring',
        file: `${service}/backup.ts`,
        find: 'await runInTurn(reach, buildRingScript(reach.nodes.length));',
        put: '',
        test: [scripts, 'clients stay out'],
      },
      {
        rule: 'clients wait until empty nodes are filled',
        file: `${service}/backup.ts`,
        find: "await runInTurn(reach, buildRepairScript('empty'));",
        put: '',
        test: [scripts, 'clients stay out'],
      },
      {
        rule: 'a restore compares the node count',
        file: `${operator}/compatibility.ts`,
        find: 'checkNodeCount(manifest, target) ??',
        put: '',
        test: [ring, 'another node count'],
      },
    ],
  },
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
