import type { DataInvariant } from '../mutation.js';

const provisioned = 'packages/operator/src/provisioned';
const command = `${provisioned}/../commands/renew-certificates/renew-passwords`;
const postgres = 'packages/postgres-probe/src/service/passwords';
const cassandra = 'packages/cassandra-probe/src/service/rotation';

/** Invariants of the rotation of passwords and CAs. */
export const rotationInvariants: readonly DataInvariant[] = [
  {
    id: 'next-passwords',
    rules: [
      {
        rule: 'only a repair may run meanwhile',
        file: 'packages/operator/src/state/rules.ts',
        find: 'hasLostInstance || all.some(',
        put: 'true || all.some(',
        test: [`${command}.test.ts`, 'blocks every run'],
      },
      {
        rule: 'no rotation begins during a run',
        file: 'packages/operator/src/state/rules.ts',
        find: 'runOf(operation) === null || hasOwnPasswordRecord === true',
        put: 'true',
        test: [`${command}.test.ts`, 'a stopped run blocks'],
      },
      {
        rule: 'new passwords are stored first',
        file: 'packages/operator/src/provisioned/session/next-passwords.ts',
        find: 'await operators.replace(secret, JSON.stringify(passwords));',
        put: '',
        test: [`${command}.test.ts`, 'resumes with the same passwords'],
      },
      {
        rule: 'only a healthy cluster begins a rotation',
        file: `${command}.ts`,
        find: 'isWaitedFor(seen) || running.length < stack.nodes.length',
        put: 'false',
        test: [`${command}.test.ts`, 'no rotation begins'],
      },
      {
        rule: 'Cassandra’s earlier passwords are recorded',
        file: `${cassandra}.ts`,
        find: '.slice(0, historyLength)',
        put: '.slice(0, 1)',
        test: [`${cassandra}.test.ts`, 'every password that admin may have'],
      },
    ],
    callSites: [
      {
        rule: 'a rollout checks for a rotation',
        file: 'packages/operator/src/rollout/admit-action.ts',
        find: 'await admitCommand(cluster.scope, { last })',
        put: 'await admitCommand(cluster.scope, { kinds: [] })',
        test: [`${command}.test.ts`, 'blocks every run'],
      },
      {
        rule: 'replace checks for a rotation',
        file: 'packages/operator/src/provisioned/session/admit-session.ts',
        find: 'await isRotatingPasswords(service, secretsOf(session))',
        put: 'false',
        test: [`${command}.test.ts`, 'blocks every run'],
      },
      {
        rule: 'a resumed rotation uses the stored passwords',
        file: `${command}.ts`,
        find: 'begun ?? (await',
        put: '(await',
        test: [`${command}.test.ts`, 'resumes with the same passwords'],
      },
      {
        rule: 'a backup has Cassandra’s earlier passwords',
        file: 'packages/cassandra-probe/src/service/backup.ts',
        find: '|| name === passwordHistory',
        put: '',
        test: [`${cassandra}.test.ts`, 'every password that admin may have'],
      },
    ],
  },
  {
    id: 'postgres-passwords',
    rules: [
      {
        rule: 'standbys use the second role meanwhile',
        file: `${postgres}.ts`,
        find: 'await runInTurn(buildSwitchScript(secondRole));',
        put: '',
        test: [`${postgres}.test.ts`, 'no member replicates as a role'],
      },
      {
        rule: 'data of an earlier major version blocks the rotation',
        file: `${postgres}.ts`,
        find: '.length < 2',
        put: '.length < 3',
        test: [`${postgres}.test.ts`, 'keeps the data of an earlier'],
      },
    ],
    callSites: [
      {
        rule: 'the command runs the service’s check',
        file: `${command}.ts`,
        find: 'await rotation.check?.(opened.reach);',
        put: '',
        test: [`${command}.test.ts`, 'no rotation begins'],
      },
    ],
  },
  {
    id: 'signing-keys',
    rules: [
      {
        rule: 'the key of a trusted CA stays',
        file: 'packages/member-probe/src/certificates/signing-keys.ts',
        find: 'created + inUse',
        put: 'created',
        test: [
          `${provisioned}/../commands/renew-certificates/rotated-certificates.test.ts`,
          'can certify another node',
        ],
      },
    ],
    callSites: [
      {
        rule: 'a new etcd cluster keeps its keys',
        file: 'packages/etcd-probe/src/access/ensure-cluster-secrets.ts',
        find: '{ ...spec, keys: stores }',
        put: 'spec',
        test: [
          `${provisioned}/../commands/renew-certificates/rotated-certificates.test.ts`,
          'can certify another node',
        ],
      },
    ],
  },
];
