import type { DataInvariant } from '../mutation.js';

const folder = 'packages/described-service/descriptions';
const description = `${folder}/kafka.moult.yaml`;
const scripts = `${folder}/kafka`;
const sources = 'packages/image-builder/src/sources';
const tests = 'packages/described-service/src/kafka.test.ts';
const creationTests = 'packages/described-service/src/kafka-creation.test.ts';

/** Invariants of Kafka's description, and of Apache's downloads. */
export const kafkaInvariants: readonly DataInvariant[] = [
  {
    id: 'kafka-replicas',
    rules: [
      {
        rule: 'a partition at its minimum needs the broker',
        file: `${scripts}/partitions.sh`,
        find: 'in_sync <= minimum',
        put: 'in_sync < minimum',
        test: [tests, 'blocks only the brokers'],
      },
      {
        rule: 'a partition below its minimum needs every replica',
        file: `${scripts}/partitions.sh`,
        find: 'is_needed = in_sync < minimum',
        put: 'is_needed = 0',
        test: [tests, 'may end the outage'],
      },
      {
        rule: 'an offline partition needs every replica',
        file: `${scripts}/partitions.sh`,
        find: 'is_offline && replicas > 1',
        put: '0',
        test: [tests, 'may end the outage'],
      },
      {
        rule: 'a topic without a spare replica is downtime',
        file: `${scripts}/partitions.sh`,
        find: 'replicas <= minimum',
        put: 'replicas < minimum',
        test: [tests, 'is downtime to accept'],
      },
      {
        rule: 'accepted downtime keeps the last in-sync replica',
        file: `${scripts}/partitions.sh`,
        find: 'is_in_sync && in_sync < replicas',
        put: '0',
        test: [tests, 'still keeps its last'],
      },
      {
        rule: 'a replica outside the in-sync set is behind',
        file: `${scripts}/partitions.sh`,
        find: 'if (!is_in_sync) add("behind")',
        put: '',
        test: [tests, 'has not caught up'],
      },
      {
        rule: 'a printed error is no answer',
        file: `${scripts}/partitions.sh`,
        find: 'print; exit 1 } /^Topic:/',
        put: 'next }\n/^Topic:/',
        test: [tests, 'passes no check'],
      },
      {
        rule: 'a failed tool is no answer',
        file: `${scripts}/server.sh`,
        find: 'set -eo pipefail',
        put: 'set -e',
        test: [tests, 'passes no check'],
      },
      {
        rule: "root does not read the server's files",
        file: `${scripts}/server.sh`,
        find: 'meta_properties=$(as_kafka cat',
        put: 'meta_properties=$(cat',
        test: [tests, 'go first'],
      },
      {
        rule: 'the stopping controller does not count',
        file: description,
        find: 'm.id != node.id && ',
        put: '',
        test: [tests, 'towards the majority'],
      },
      {
        rule: 'fewer than three controllers are refused at planning',
        file: description,
        find: "'Observer')) >= 3",
        put: "'Observer')) >= 1",
        test: [tests, 'fewer than three controllers'],
      },
      {
        rule: 'a stale observer is not up',
        file: description,
        find: '< 10000).map',
        put: '< 300000).map',
        test: [tests, 'a stale observer'],
      },
    ],
    callSites: [
      {
        rule: 'the stop checks the partitions',
        file: description,
        find: "own.needed == ''",
        put: 'true',
        test: [tests, 'blocks only the brokers'],
      },
      {
        rule: 'the return checks the partitions',
        file: description,
        find: "own.behind == ''",
        put: 'true',
        test: [tests, 'has not caught up'],
      },
    ],
  },
  {
    id: 'kafka-finalize',
    rules: [
      {
        rule: 'a lower minimum is refused',
        file: `${scripts}/configs.sh`,
        find: '[ "$after" -ge "$before" ]',
        put: 'true',
        test: [tests, 'finalizing 4.1 is refused'],
      },
      {
        rule: "a dedicated controller has Kafka's default",
        file: `${scripts}/configs.sh`,
        find: 'in_file[ids[i]] : 1',
        put: 'in_file[ids[i]] : highest',
        test: [tests, 'finalizing 4.1 is refused'],
      },
      {
        rule: 'an unknown minimum is refused',
        file: `${scripts}/configs.sh`,
        find: 'if (!highest) exit 1',
        put: '',
        test: [tests, 'finalizing 4.1 is refused'],
      },
    ],
    callSites: [
      {
        rule: 'finalizing checks the minimum',
        file: `${scripts}/configs.sh`,
        find: 'option=--metadata\n  require_minimum_to_survive',
        put: 'option=--metadata',
        test: [tests, 'finalizing 4.1 is refused'],
      },
      {
        rule: 'the refusal leaves a rollback possible',
        file: 'packages/described-service/src/finalization.ts',
        find: 'error.exit === refusalExitCode',
        put: 'false',
        test: [tests, 'finalizing 4.1 is refused'],
      },
    ],
  },
  {
    id: 'kafka-rejoin',
    rules: [
      {
        rule: 'the last in-sync replica is not emptied',
        file: `${folder}/kafka/remove-voter.sh`,
        find: '$10 == id',
        put: '0',
        test: [creationTests, 'is not emptied'],
      },
      {
        rule: 'a replica of an offline partition is not emptied',
        file: `${folder}/kafka/remove-voter.sh`,
        find: '$6 !~ /^[0-9]/ || ',
        put: '',
        test: [creationTests, 'is not emptied'],
      },
      {
        rule: 'an emptied node starts as an observer',
        file: description,
        find: '--no-initial-controllers',
        put: '--standalone',
        test: [creationTests, 'as an observer'],
      },
    ],
    callSites: [
      {
        rule: 'a rebuild checks the partitions',
        file: description,
        find: '{ file: kafka/remove-voter.sh }',
        put: "'true'",
        test: [creationTests, 'is not emptied'],
      },
    ],
  },
  {
    id: 'listed-sha512',
    rules: [
      {
        rule: 'the SHA-512 must match',
        file: `${sources}/release.ts`,
        find: 'found !== sha512',
        put: 'false',
        test: [`${sources}/release.test.ts`, 'another SHA-512'],
      },
      {
        rule: 'the lock must match',
        file: `${sources}/download.ts`,
        find: 'locked: lock?.files[release.url]',
        put: 'locked: undefined',
        test: [`${sources}/release.test.ts`, 'together with its SHA-512'],
      },
    ],
    callSites: [
      {
        rule: 'a download is verified',
        file: `${sources}/download.ts`,
        find: 'checksum = verifySha512(',
        put: 'checksum = sha256(content) || verifySha512(',
        test: [`${sources}/release.test.ts`, 'another SHA-512'],
      },
    ],
  },
];
