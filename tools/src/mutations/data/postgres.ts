import type { DataInvariant } from '../mutation.js';
import { operator } from './files.js';

const scripts = 'images/postgres/recipe/files/lib';
const script = `${scripts}/go-back.sh`;
const convert = `${scripts}/convert-data`;
const patroniState = `${scripts}/patroni-state.sh`;
const configure = `${scripts}/postgres-configure`;
const tests = 'images/postgres/src/go-back.test.ts';
const callTests = 'images/postgres/src/go-back-calls.test.ts';
const sources = 'packages/image-builder/src/sources';
const archiveTests = 'packages/image-builder/src/steps/apt-archive.test.ts';
const probe = 'packages/postgres-probe/src';
const localEtcd = `${probe}/adopted/local-etcd.ts`;
const localEtcdTests = `${probe}/adopted/local-etcd.test.ts`;

/** Invariants that protect acknowledged writes when PostgreSQL is converted, rolled back or adopted. */
export const postgresInvariants: readonly DataInvariant[] = [
  {
    id: 'write-loss-confirmation',
    rules: [
      {
        rule: 'a rollback that loses writes needs confirmation',
        file: operator.confirmWriteLoss,
        find: "conversion?.way !== 'back'",
        put: 'true',
        test: [operator.confirmWriteLossTest, 'a run that discards writes never begins without confirmation'],
      },
      {
        rule: 'only a yes confirms',
        file: operator.confirmWriteLoss,
        find: '=== true',
        put: '!== undefined',
        test: [operator.confirmWriteLossTest, 'a run that discards writes never begins without confirmation'],
      },
    ],
    callSites: [
      {
        rule: 'startRun asks for confirmation',
        file: operator.runRollout,
        find: 'await confirmWriteLoss(',
        put: 'void (',
        test: [operator.confirmWriteLossTest, 'a run that discards writes never begins without confirmation'],
      },
    ],
  },
  {
    id: 'postgres-one-version',
    rules: [
      {
        rule: 'failsafe mode blocks a conversion',
        file: `${scripts}/check-data.sh`,
        find: '! is_enabled failsafe_mode "$settings"',
        put: 'true',
        test: ['images/postgres/src/check-data.test.ts', 'a conversion is refused in failsafe mode'],
      },
      {
        rule: 'a version with a leader is not abandoned',
        file: script,
        find: '[ -z "$leader" ] ||',
        put: 'true ||',
        test: [tests, 'with PostgreSQL 17, no member rolls back to 15'],
      },
      {
        rule: 'a version with a paused Patroni is not abandoned',
        file: script,
        find: "jq -r '.pause')\" != true ]",
        put: "jq -r '.pause')\" != never ]",
        test: [tests, 'with PostgreSQL 17, no member rolls back to 15'],
      },
      {
        rule: 'an abandoned version is marked in etcd',
        file: script,
        find: '"put $key/initialize $given_up"',
        put: "''",
        test: [tests, '17 can never lead'],
      },
      {
        rule: 'a returning member discards abandoned data',
        file: script,
        find: 'take_up "$other"',
        put: ':',
        test: [tests, 'after the others have rolled back to 15, a member'],
      },
    ],
    callSites: [
      {
        rule: 'the check of the primary looks for failsafe mode',
        file: `${scripts}/check-data.sh`,
        find: 'then refuse_obstacles',
        put: 'then :',
        test: ['images/postgres/src/check-data.test.ts', 'a conversion is refused in failsafe mode'],
      },
      {
        rule: 'a standby checks for a leader',
        file: script,
        find: 'refuse_while_led "$1"',
        put: ':',
        test: [tests, 'with PostgreSQL 17, no member rolls back to 15'],
      },
      {
        rule: 'the converting member checks for a leader',
        file: script,
        find: 'refuse_while_led "$old"',
        put: ':',
        test: [callTests, 'keeps its data while another member leads'],
      },
      {
        rule: 'a waiting standby marks the new version as abandoned',
        file: script,
        find: 'give_up "$major"',
        put: ':',
        test: [tests, '17 can never lead'],
      },
      {
        rule: 'a copying standby marks the new version as abandoned',
        file: script,
        find: 'give_up "$old"',
        put: ':',
        test: [tests, 'does not discard its writes unless told to'],
      },
      {
        rule: 'the converting member marks the new version as abandoned',
        file: script,
        find: 'give_up "$1"',
        put: ':',
        test: [callTests, 'marks PostgreSQL 17 as abandoned'],
      },
      {
        rule: 'every start checks for abandoned data',
        file: configure,
        find: '|| /usr/lib/moult/convert-data settle',
        put: '|| :',
        test: [callTests, 'discards abandoned data'],
      },
    ],
  },
  {
    id: 'postgres-sole-copy',
    rules: [
      {
        rule: 'a standby discards writes only if the operator names the version',
        file: script,
        find: '[ "$2" = "$1" ] ||',
        put: 'true ||',
        test: [tests, 'does not discard its writes unless told to'],
      },
      {
        rule: 'a timeline history shows that the data took writes',
        file: script,
        find: "-name '*.history'",
        put: "-name '*.never'",
        test: [tests, 'converted data that PostgreSQL has started'],
      },
    ],
    callSites: [
      {
        rule: 'a waiting standby checks for writes',
        file: script,
        find: 'refuse_loss "$major" "$1"',
        put: ':',
        test: [tests, 'does not discard its writes unless told to'],
      },
      {
        rule: 'a copying standby checks for writes',
        file: script,
        find: 'refuse_loss "$old" "$1"',
        put: ':',
        test: [tests, 'does not discard its writes unless told to'],
      },
      {
        rule: 'the converting member checks for writes',
        file: script,
        find: '! may_have_written "$old"',
        put: 'true',
        test: [tests, 'converted data that PostgreSQL has started'],
      },
      {
        rule: 'a failed start checks for writes before it rolls back',
        file: convert,
        find: '&& ! may_have_written "$new"',
        put: '',
        test: [callTests, 'is not rolled back automatically'],
      },
    ],
  },
  {
    id: 'conversion-settings',
    rules: [
      {
        rule: 'a declared logical slot is refused',
        file: `${scripts}/check-data.sh`,
        find: '.slots // {} |',
        put: '{} |',
        test: ['images/postgres/src/check-data.test.ts', 'while Patroni declares the logical slot'],
      },
      {
        rule: 'an unreadable configuration is not copied',
        file: patroniState,
        find: '[ -n "$copied" ] ||',
        put: 'true ||',
        test: ['images/postgres/src/dynamic-configuration.test.ts', 'keeps the old version if'],
      },
      {
        rule: 'the waits follow the live ttl',
        file: patroniState,
        find: '.ttl // 30',
        put: '0',
        test: ['images/postgres/src/dynamic-configuration.test.ts', 'an undo outwaits'],
      },
    ],
    callSites: [
      {
        rule: 'a conversion copies the configuration',
        file: convert,
        find: 'fi copy_settings "$old" "$new"',
        put: 'fi',
        test: ['images/postgres/src/dynamic-configuration.test.ts', 'carries the dynamic configuration'],
      },
      {
        rule: 'an undo uses the live values',
        file: script,
        find: 'wait_for $((2 * failover))',
        put: 'wait_for 60',
        test: ['images/postgres/src/dynamic-configuration.test.ts', 'an undo outwaits'],
      },
    ],
  },
  {
    id: 'signed-archive',
    rules: [
      {
        rule: 'the index must match InRelease',
        file: `${sources}/apt-archive.ts`,
        find: 'sha256(content) !== listed.get(path)',
        put: 'false',
        test: [archiveTests, 'a changed index is refused, even if unsigned text lists it'],
      },
      {
        rule: 'a locked package is not replaced by a fallback',
        file: `${sources}/obtain.ts`,
        find: 'locked !== undefined && options.exactly !== undefined',
        put: 'false',
        test: [archiveTests, 'a locked package has no fallback'],
      },
    ],
    callSites: [
      {
        rule: 'the signature of InRelease is verified',
        file: `${sources}/apt-archive.ts`,
        find: 'readSignedText(key,',
        put: 'String(',
        test: [archiveTests, 'an index that another key signed is refused'],
      },
    ],
  },
  {
    id: 'patroni-local-etcd',
    rules: [
      {
        rule: 'a node without a healthy etcd member is unhealthy',
        file: localEtcd,
        find: '{ ...member.answer, healthy: false }',
        put: 'member.answer',
        test: [localEtcdTests, 'the health of the nodes is'],
      },
      {
        rule: 'etcd that was seen on a node stays required',
        file: localEtcd,
        find: 'if (this.#clients === undefined) {',
        put: '{',
        test: [localEtcdTests, 'is not mistaken for etcd that runs elsewhere'],
      },
    ],
    callSites: [
      {
        rule: 'the driver of an adopted cluster observes etcd',
        file: `${probe}/service/index.ts`,
        find: 'withLocalEtcd(postgresDriver({ ...options, adopted: true }), connection)',
        put: 'postgresDriver({ ...options, adopted: true })',
        test: [localEtcdTests, 'the driver refuses etcd that also has members on'],
      },
    ],
  },
];
