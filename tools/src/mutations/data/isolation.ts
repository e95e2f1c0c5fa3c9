import type { DataInvariant } from '../mutation.js';

const operator = 'packages/operator/src';
const described = 'packages/described-service/src';
const descriptions = 'packages/described-service/descriptions';
const ownerTests = `${operator}/account/bucket-owner.test.ts`;
const roleTests = `${operator}/provisioned/stack/node-role.test.ts`;
const fileTests = `${described}/format/script-files.test.ts`;
const kafkaTests = `${described}/kafka-protections.test.ts`;
const zookeeperTests = `${described}/zookeeper-scripts.test.ts`;
const workflowTests = 'packages/cli/src/project/github-workflows.test.ts';

/** Invariants that keep accounts, environments, descriptions and applications apart. */
export const isolationInvariants: readonly DataInvariant[] = [
  {
    id: 'bucket-owner',
    rules: [
      {
        rule: "another owner's bucket is refused",
        file: 'packages/aws/src/s3/bucket-owner.ts',
        find: "asAny === 'found' ? 'foreign'",
        put: "asAny === 'found' ? 'owned'",
        test: [ownerTests, 'although that grants access'],
      },
      {
        rule: 'every request names the owner',
        file: `${operator}/account/state-bucket.ts`,
        find: 'expectBucketOwner(s3, owner);',
        put: '',
        test: [ownerTests, 'hides from the check'],
      },
    ],
    callSites: [
      {
        rule: "a created cluster's session checks the bucket",
        file: `${operator}/provisioned/session/open-session.ts`,
        find: 'await requireBucket(clients, bucket);',
        put: '',
        test: [ownerTests, 'although that grants access'],
      },
      {
        rule: "an adopted cluster's command checks the bucket",
        file: `${operator}/adopted/cluster/account.ts`,
        find: 'await requireBucket(clients, bucket);',
        put: '',
        test: [ownerTests, 'although that grants access'],
      },
      {
        rule: 'the setup checks the bucket',
        file: `${operator}/commands/setup/setup.ts`,
        find: "(await verifyBucketOwner(clients, { name: bucket, owner: account })) === 'exists'",
        put: 'true',
        test: [ownerTests, 'before Terraform runs'],
      },
    ],
  },
  {
    id: 'environment-isolation',
    rules: [
      {
        rule: "the exempt names do not include Moult's",
        file: 'infra/cluster-stack/src/parameter-denial.ts',
        find: "characters.replace(next, '')",
        put: 'characters',
        test: [roleTests, 'even with a managed policy attached'],
      },
      {
        rule: 'a role trusts only its own environment',
        file: 'packages/cli/src/project/github-trust-policy.ts',
        find: '[environment, environment + unattendedSuffix]',
        put: "['*']",
        test: [workflowTests, 'each environment has a trust policy'],
      },
    ],
    callSites: [
      {
        rule: "the nodes' role has the denial",
        file: 'infra/cluster-stack/src/instance-role.ts',
        find: '...buildParameterDenial(ownParameters(props), region)',
        put: '...[]',
        test: [roleTests, 'even with a managed policy attached'],
      },
      {
        rule: "a pull request's jobs cannot sign in",
        file: 'packages/cli/src/project/github-workflows.ts',
        find: "'permissions: { contents: read }'",
        put: 'signInPermissions',
        test: [workflowTests, 'neither an OIDC token nor a secret'],
      },
    ],
  },
  {
    id: 'description-files',
    rules: [
      {
        rule: "a sibling with a longer name is outside the description's folder",
        file: `${described}/format/load.ts`,
        find: 'join(folder, sep)',
        put: 'folder',
        test: [fileTests, 'its link leads out of the folder'],
      },
      {
        rule: 'script files have a total limit',
        file: `${described}/format/script-files.ts`,
        find: 'totalBytes += bytes.length',
        put: 'totalBytes = bytes.length',
        test: [fileTests, '1 MiB in total'],
      },
    ],
    callSites: [
      {
        rule: "a script file's real path is checked",
        file: `${described}/format/load.ts`,
        find: '!isInFolderOf(path, realPath)',
        put: 'false',
        test: [fileTests, 'its link leads out of the folder'],
      },
    ],
  },
  {
    id: 'described-privileges',
    rules: [
      {
        rule: "a process of another user is not Kafka's server",
        file: `${descriptions}/kafka/server.sh`,
        find: '!= "$user_id" ]',
        put: '= none ]',
        test: [kafkaTests, 'is not the server'],
      },
      {
        rule: "a process outside the unit is not Kafka's server",
        file: `${descriptions}/kafka/server.sh`,
        find: 'cgroup" 2>/dev/null) || continue',
        put: 'cgroup" 2>/dev/null) || true',
        test: [kafkaTests, 'is not the server'],
      },
      {
        rule: "Kafka's tools gain no privileges",
        file: `${descriptions}/kafka/server.sh`,
        find: '--no-new-privs',
        put: '',
        test: [kafkaTests, 'cannot gain privileges'],
      },
      {
        rule: "only root can open the calls' lock",
        file: `${described}/members/command.ts`,
        find: 'install -d -m 700',
        put: 'install -d -m 755',
        test: [`${described}/members/command.test.ts`, 'no other user can create or open'],
      },
      {
        rule: "ZooKeeper's settings are escaped",
        file: `${descriptions}/zookeeper/configure.sh`,
        find: String.raw`| gsub("\n"; "\\n")`,
        put: '',
        test: [zookeeperTests, 'cannot add a line'],
      },
    ],
    callSites: [
      {
        rule: 'a command gets the recorded user',
        file: `${described}/members/member.ts`,
        find: 'adopted?.users?.get(this.node)',
        put: 'undefined',
        test: [kafkaTests, 'the adoption has recorded'],
      },
      {
        rule: "a run protects an older Kafka cluster's marker",
        file: `${descriptions}/kafka/partitions.sh`,
        find: 'run_tool AclCommand',
        put: 'true',
        test: [kafkaTests, 'a run denies its topic'],
      },
      {
        rule: "a run protects an older ZooKeeper ensemble's marker",
        file: `${descriptions}/zookeeper/cli.sh`,
        find: '"$call" != write',
        put: '"$call" != never',
        test: [zookeeperTests, 'whenever the marker is written'],
      },
    ],
  },
];
