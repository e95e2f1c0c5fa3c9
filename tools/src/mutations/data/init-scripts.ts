import type { DataInvariant } from '../mutation.js';
import { plantedArchive } from './planted-archive.js';

const scripts = 'packages/aws/src/adopted/scripts';
const initTest = `${scripts}/init-script.test.ts`;
const surveyTest = `${scripts}/survey.test.ts`;
const adoptedTest = `${scripts}/planted-links.test.ts`;
const servicesTest = 'e2e/src/service-user/planted-links.test.ts';

/** The invariants for servers that systemd does not supervise, and for links in a service's folders. */
export const initScriptInvariants: readonly DataInvariant[] = [
  {
    id: 'unsupervised-server',
    rules: [
      {
        rule: 'a unit with a process is not dead',
        file: `${scripts}/preamble.ts`,
        find: '&& [ -z "$(unit_processes)" ]',
        put: '',
        test: [initTest, 'is restarted only if'],
      },
      {
        rule: 'the recorded user owns the data',
        file: `${scripts}/preamble.ts`,
        find: 'declared=$process_user',
        put: ':',
        test: [initTest, 'a recorded user'],
      },
      {
        rule: 'data is not copied while its server runs',
        file: `${scripts}/move-data.ts`,
        find: 'grep -q yes',
        put: 'false',
        test: [surveyTest, 'outlives its init script'],
      },
    ],
    callSites: [
      {
        rule: 'the status reports a dead server',
        file: `${scripts}/status.ts`,
        find: 'is_dead || return 0',
        put: 'return 0',
        test: [initTest, 'without a process has crashed'],
      },
      {
        rule: 'the unit of a dead server is stopped before its start',
        file: `${scripts}/start.ts`,
        find: '! is_dead || stop_unit 5',
        put: '',
        test: [initTest, 'is restarted only if'],
      },
    ],
  },
  {
    id: 'linked-files',
    rules: [
      {
        rule: 'a target outside the data volume is needed',
        file: `${scripts}/survey.ts`,
        find: '%/*}/" | tail -n 1)" = "$at" ] || printf',
        put: '%/*}/" | tail -n 1)" = "$at" ] && printf',
        test: [surveyTest, 'files that the data links to'],
      },
    ],
    callSites: [
      {
        rule: 'the survey follows the links in the data',
        file: `${scripts}/survey.ts`,
        find: 'linked_files "$data"',
        put: ':',
        test: [surveyTest, 'files that the data links to'],
      },
    ],
  },
  {
    id: 'planted-links',
    rules: [
      ...plantedArchive.rules,
      {
        rule: "another user's link leads only to that user's files",
        file: `${scripts}/resolve-path.ts`,
        find: 'for link_owner in $link_owners',
        put: 'for link_owner in',
        test: [adoptedTest, 'is refused before the member stops'],
      },
      {
        rule: "a rebuild writes as the service's user",
        file: 'packages/aws/src/guest/scripts/reset-data.ts',
        find: '[ -z "$owner" ] ||',
        put: 'true ||',
        test: ['packages/aws/src/guest/scripts/reset-data.test.ts', 'to no file of root'],
      },
      {
        rule: "Patroni's configuration is edited as postgres",
        file: 'packages/postgres-probe/src/service/node-files.ts',
        find: '${asPostgres} sh -euc',
        put: 'sh -euc',
        test: [servicesTest, 'a resize of PostgreSQL changes'],
      },
      {
        rule: 'the major version of a position is validated',
        file: 'packages/postgres-probe/src/service/recovery.ts',
        find: 'in [1-9][0-9])',
        put: 'in ?*)',
        test: [servicesTest, 'an odd major version is refused'],
      },
      {
        rule: "a link to etcd's database is refused",
        file: 'packages/etcd-probe/src/service/backup.ts',
        find: 'realpath -ms',
        put: 'realpath -m',
        test: [servicesTest, "is a link to root's files"],
      },
      {
        rule: "a link to Consul's log is refused",
        file: 'packages/consul-probe/src/service/recovery.ts',
        find: '[ ! -L ${source}/consul/$name ]',
        put: 'true',
        test: [servicesTest, "is a link to root's files"],
      },
      {
        rule: "a link to Cassandra's data is refused",
        file: 'packages/cassandra-probe/src/service/backup.ts',
        find: '[ ! -L cassandra.restored ]',
        put: 'true',
        test: [servicesTest, "is a link to root's files"],
      },
    ],
    callSites: [
      ...plantedArchive.callSites,
      {
        rule: 'links are checked before data changes its owner',
        file: `${scripts}/preamble.ts`,
        find: 'enter_directory "$(dirname "$data")"',
        put: 'cd "$(dirname "$data")"',
        test: [adoptedTest, 'to the service through its link'],
      },
      {
        rule: 'links are checked before the stop',
        file: `${scripts}/node-files.ts`,
        find: '$(check_links 2>&1)',
        put: '',
        test: [adoptedTest, 'is refused before the member stops'],
      },
      {
        rule: 'links are checked when files are saved',
        file: `${scripts}/node-files.ts`,
        find: 'require_owner /proc/self/fd/3 &&',
        put: '',
        test: [adoptedTest, 'a link that appears during the stop'],
      },
      {
        rule: 'links are checked when files are restored',
        file: `${scripts}/node-files.ts`,
        find: 'enter_directory "\\${path%/*}/"',
        put: 'cd "\\${path%/*}/"',
        test: [adoptedTest, 'files are not restored through'],
      },
      {
        rule: 'links are checked before data is moved',
        file: `${scripts}/move-data.ts`,
        find: '$(enter_directory "$path" 2>&1)',
        put: '',
        test: [adoptedTest, 'data is not moved if'],
      },
      {
        rule: 'peers.json is written as consul',
        file: 'packages/consul-probe/src/service/recovery.ts',
        find: '${asConsul} tee',
        put: 'tee',
        test: [servicesTest, 'a recovery of Consul'],
      },
      {
        rule: 'the reset file is written as consul',
        file: 'packages/consul-probe/src/service/logins.ts',
        find: '${asConsul} tee',
        put: 'tee',
        test: ['packages/consul-probe/src/service/bootstrap-script.test.ts', 'nothing is written through'],
      },
      {
        rule: "a source's identity is deleted as cassandra",
        file: 'packages/cassandra-probe/src/service/backup.ts',
        find: '${asCassandra} sh',
        put: 'sh',
        test: [servicesTest, 'a restore of Cassandra deletes nothing'],
      },
      {
        rule: 'admin is imported as cassandra',
        file: 'packages/cassandra-probe/src/service/import-admin.ts',
        find: '${asCassandra} sh',
        put: 'sh',
        test: [servicesTest, 'imported entirely as cassandra'],
      },
    ],
  },
];
