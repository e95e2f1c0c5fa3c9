import type { DataInvariant } from '../mutation.js';
import { aws, consul, etcd, operator, postgres } from './files.js';

/** Invariants that protect secrets which cannot be recreated. */
export const secretInvariants: readonly DataInvariant[] = [
  {
    id: 'etcd-secrets',
    rules: [
      {
        rule: 'a complete set is never deleted',
        file: etcd.ensureSecrets,
        find: 'present.length === 0 || present.includes(unfinished)',
        put: 'true',
        test: [etcd.ensureSecretsTest, 'keeps all others without its'],
      },
      {
        rule: 'a lost set is not recreated while instances exist',
        file: operator.ensureSecrets,
        find: 'if (machines.length === 0) return;',
        put: 'return;',
        test: [operator.ensureSecretsTest, 'missing secrets are generated only if no instance runs'],
      },
    ],
    callSites: [
      {
        rule: 'ensureEtcdSecrets checks whether the set is in use',
        file: etcd.ensureSecrets,
        find: 'if (!isNew) {',
        put: 'if (false) {',
        test: [etcd.ensureSecretsTest, 'keeps all others without its'],
      },
      {
        rule: 'ensureSecrets checks for a lost set',
        file: operator.ensureSecrets,
        find: 'if (provisioning.operatorSecrets.length > 0) await refuseMissingSecrets(stores);',
        put: ';',
        test: [operator.ensureSecretsTest, 'missing secrets are generated only if no instance runs'],
      },
      {
        rule: 'PostgreSQL’s passwords are part of the set',
        file: postgres.service,
        find: 'await etcd.ensureSecrets(secrets, nodes, now, beside);',
        put: 'await etcd.ensureSecrets(secrets, nodes, now); for (const name of beside.names) await secrets.ensure(name, beside.make);',
        test: [operator.lostSecretsTest, 'a lost PostgreSQL password'],
      },
    ],
  },
  {
    id: 'lagging-secrets',
    rules: [
      {
        rule: 'an earlier version does not count as the write',
        file: aws.consistency,
        find: '(parameter.Version ?? written) >= written',
        put: 'true',
        test: [aws.consistencyTest, 'goes back behind a write'],
      },
      {
        rule: 'a CA that a listing misses is not replaced',
        file: etcd.accessAuthority,
        find: 'await operators.ensure(authorities, () => made);',
        put: 'await operators.replace(authorities, made);',
        test: [etcd.laggingStoreTest, 'does not replace it'],
      },
    ],
    callSites: [
      {
        rule: 'a write waits until it can be read',
        file: aws.consistency,
        find: 'await awaitVisible(ssm, [input.Name], version);',
        put: 'await Promise.resolve();',
        test: [aws.consistencyTest, 'is listed afterwards'],
      },
      {
        rule: 'a listing must show recent writes',
        file: aws.secrets,
        find: '(name) => name.startsWith(path)',
        put: '() => false',
        test: [aws.consistencyTest, 'goes back behind a write'],
      },
      {
        rule: 'secrets are listed again before they count as lost',
        file: operator.ensureSecrets,
        find: 'if (!isSecretMissing(error)) throw error;',
        put: 'throw error;',
        test: [operator.ensureSecretsTest, 'do not count as lost'],
      },
    ],
  },
  {
    id: 'etcd-password',
    rules: [
      {
        rule: 'the new password is stored before etcd uses it',
        file: etcd.passwords,
        find: 'await operators.replace(nextPassword(name), password);',
        put: '',
        test: [etcd.passwordsTest, 'after a kill at any write, one stored password is'],
      },
      {
        rule: 'an interrupted rotation continues with the same password',
        file: etcd.passwords,
        find: 'nextOf(user, stored) ?? newPassword()',
        put: 'newPassword()',
        test: [etcd.passwordsTest, 'after a kill at any write, one stored password is'],
      },
    ],
    callSites: [
      {
        rule: 'a login tries both stored passwords',
        file: etcd.passwords,
        find: 'next === null ? {} : { nextPassword: next }',
        put: '{}',
        test: [etcd.passwordsTest, 'after a kill at any write, one stored password is'],
      },
    ],
  },
  {
    id: 'consul-tokens',
    rules: [
      {
        rule: 'a lost secret is refused',
        file: consul.secrets,
        find: 'lost.length === 0 || !wereMade',
        put: 'true',
        test: [consul.accessTest, 'are never regenerated individually'],
      },
      {
        rule: 'the operators’ CA proves that the secrets existed',
        file: consul.secrets,
        find: 'present.operators.includes(name)',
        put: 'false',
        test: [consul.accessTest, 'are not regenerated when all are lost: operators'],
      },
    ],
    callSites: [
      {
        rule: 'ensureAccessSecrets checks for lost secrets',
        file: consul.secrets,
        find: 'refuseLost(lasting,',
        put: 'void (lasting,',
        test: [consul.accessTest, 'are never regenerated individually'],
      },
      {
        rule: 'readAccessMode checks for lost secrets',
        file: consul.secrets,
        find: 'refuseLost([mode, rpcTls],',
        put: 'void ([mode, rpcTls],',
        test: [consul.accessTest, 'do not count as off'],
      },
      {
        rule: 'ensureSecrets reports running instances',
        file: operator.ensureSecrets,
        find: "existing.length === 0 ? 'none' : 'running'",
        put: "'none'",
        test: [operator.ensureSecretsTest, 'the service is told whether instances exist that use'],
      },
      {
        rule: 'the Consul service passes on that instances are running',
        file: consul.forClients,
        find: "restricted.machines ?? 'running'",
        put: "'none'",
        test: [consul.forClientsTest, 'a lost token is regenerated only if no server is'],
      },
    ],
  },
  {
    id: 'gossip-key',
    rules: [
      {
        rule: 'a lost key that no server returns stops the command',
        file: operator.restoreSharedSecret,
        find: 'if (isStored) return null;',
        put: 'return null;',
        test: [operator.restoreSharedSecretTest, 'if no server reports the key, nothing is changed'],
      },
      {
        rule: 'a lost key is restored from the servers',
        file: operator.restoreSharedSecret,
        find: 'await secrets.replace(sharedSecret.name, wrong.members);',
        put: '',
        test: [operator.restoreSharedSecretTest, 'a lost gossip key is restored from the servers'],
      },
      {
        rule: 'only a server that sees a majority is trusted',
        file: consul.sharedGossipKey,
        find: 'alive * 2 > reach.nodes.length',
        put: 'true',
        test: [consul.sharedGossipKeyTest, 'a server that does not see a majority is ignored'],
      },
    ],
    callSites: [
      {
        rule: 'the key is restored before missing secrets are created',
        file: operator.applyStack,
        find: 'await restoreSharedSecret(',
        put: 'void (',
        test: [operator.lostSecretsTest, 'a lost gossip key'],
      },
      {
        rule: 'the key is restored before a rollout',
        file: operator.provisionedCluster,
        find: 'await restoreSharedSecret(',
        put: 'void (',
        test: [operator.restoreSharedSecretTest, 'from a new operator address, servers are queried'],
      },
      {
        rule: 'the key is compared when a creation finishes',
        file: operator.finishCreation,
        find: 'await restoreSharedSecret(',
        put: 'void (',
        test: [operator.restoreSharedSecretTest, 'a key that was generated for a cluster without instances'],
      },
    ],
  },
];
