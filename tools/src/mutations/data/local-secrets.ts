import type { DataInvariant } from '../mutation.js';

const operator = 'packages/operator/src';
const gitTests = `${operator}/rollout/local-files.test.ts`;
const storeTests = 'packages/member-probe/src/snapshot/store.test.ts';
const decryptTests = `${operator}/backup/decrypt-snapshot.test.ts`;

/** Invariants of the secrets on the operator's machine. */
export const localSecretInvariants: readonly DataInvariant[] = [
  {
    id: 'out-of-git',
    rules: [
      {
        rule: 'a folder ignores itself',
        file: 'packages/aws/src/process/ignore-folder.ts',
        find: "writeFileSync(file, '*\\n');",
        put: '',
        test: [gitTests, 'a command on adopted clusters'],
      },
      {
        rule: "a project's folder is never hidden",
        file: 'packages/aws/src/process/ignore-folder.ts',
        find: 'projectEntries.some((name) => existsSync(join(folder, name)))',
        put: 'false',
        test: [gitTests, 'out of Git, and no others'],
      },
      {
        rule: 'tracked files are named',
        file: `${operator}/rollout/local-files.ts`,
        find: 'await listTrackedFiles(ignored)',
        put: '[]',
        test: [gitTests, 'that Git tracks already'],
      },
    ],
    callSites: [
      {
        rule: 'a session ignores its folder',
        file: `${operator}/provisioned/session/open-session.ts`,
        find: 'await keepOutOfGit(parts.say, home, folder);',
        put: '',
        test: [gitTests, 'out of Git, and no others'],
      },
      {
        rule: 'a session ignores older credentials',
        file: `${operator}/provisioned/session/open-session.ts`,
        find: 'await keepOutOfGit(parts.say, credentials);',
        put: ';',
        test: [gitTests, 'issued earlier'],
      },
      {
        rule: 'an account ignores its folder',
        file: `${operator}/adopted/cluster/account.ts`,
        find: 'await keepOutOfGit(say, home, adoptedFolder);',
        put: '',
        test: [gitTests, 'a command on adopted clusters'],
      },
      {
        rule: 'a log ignores its folder',
        file: `${operator}/messages/short-output.ts`,
        find: 'ignoreFolder(this.#home, dirname(this.#log));',
        put: ';',
        test: [gitTests, 'the log of a short output'],
      },
      {
        rule: 'new credentials are ignored before they exist',
        file: 'packages/operator/src/commands/access/credentials-folder.ts',
        find: 'ignoreFolder(folder);',
        put: '',
        test: [`${operator}/commands/access/run.test.ts`, 'ignores itself before'],
      },
    ],
  },
  {
    id: 'encrypted-snapshots',
    rules: [
      {
        rule: 'a store with a key encrypts',
        file: 'packages/member-probe/src/snapshot/store.ts',
        find: 'writeEncrypted(sink, key, fill)',
        put: 'fill(sink)',
        test: [storeTests, 'is stored encrypted'],
      },
      {
        rule: 'a truncated snapshot is refused',
        file: 'packages/member-probe/src/snapshot/encryption.ts',
        find: '(await readParts(lastIndex, lastIndex)).byteLength',
        put: '0',
        test: [storeTests, 'a damaged snapshot is refused'],
      },
      {
        rule: 'the header is authenticated',
        file: 'packages/member-probe/src/snapshot/encryption.ts',
        find: "secret, header, 'moult snapshot'",
        put: "secret, '', 'moult snapshot'",
        test: [storeTests, 'a damaged snapshot is refused'],
      },
      {
        rule: 'a key is never replaced',
        file: 'packages/aws/src/s3/snapshot-key.ts',
        find: 'const objects = new Objects(s3, place); if (',
        put: "const objects = new Objects(s3, place); await objects.put(name, JSON.stringify({ version: 1, key: randomBytes(32).toString('hex') })); if (",
        test: [decryptTests, 'a later run keeps the key'],
      },
      {
        rule: 'the key outlives the cluster',
        file: `${operator}/state/records.ts`,
        find: "'snapshot-key.json', onDestroy: 'kept'",
        put: "'snapshot-key.json', onDestroy: 'deleted'",
        test: [decryptTests, 'after the cluster is gone'],
      },
    ],
    callSites: [
      {
        rule: 'a run passes the key',
        file: `${operator}/provisioned/engine/open-cluster.ts`,
        find: 'snapshots, snapshotKey,',
        put: 'snapshots,',
        test: [decryptTests, 'after the cluster is gone'],
      },
      {
        rule: 'an adopted run passes the key',
        file: `${operator}/adopted/open-adopted.ts`,
        find: 'snapshotKey: provideSnapshotKey(s3, account.region, place),',
        put: '',
        test: [`${operator}/adopted/open-adopted.test.ts`, 'gets a key for its snapshots'],
      },
      {
        rule: "Consul's driver uses the key",
        file: 'packages/consul-probe/src/service/consul-service.ts',
        find: 'snapshotFolder(snapshots, snapshotKey)',
        put: 'snapshotFolder(snapshots)',
        test: ['packages/consul-probe/src/snapshot/store.test.ts', "the run's key"],
      },
      {
        rule: "etcd's driver uses the key",
        file: 'packages/etcd-probe/src/service/etcd-service.ts',
        find: 'snapshotFolder(snapshots, snapshotKey)',
        put: 'snapshotFolder(snapshots)',
        test: ['packages/etcd-probe/src/snapshot/store.test.ts', "the run's key"],
      },
      {
        rule: 'a described driver uses the key',
        file: 'packages/described-service/src/members/snapshot.ts',
        find: 'suffix, snapshotKey)',
        put: 'suffix)',
        test: ['packages/described-service/src/members/snapshot.test.ts', 'is stored encrypted'],
      },
      {
        rule: 'a restore verifies a copy first',
        file: `${operator}/backup/backup-content.ts`,
        find: 'await file.read(at, chunkBytes);',
        put: ';',
        test: [decryptTests, 'refuses a damaged one first'],
      },
      {
        rule: 'status names unencrypted snapshots',
        file: `${operator}/provisioned/rollout/provisioned-cluster.ts`,
        find: 'await sayUnencryptedSnapshots(session.folder, session.say);',
        put: '',
        test: [decryptTests, 'status names'],
      },
    ],
  },
];
