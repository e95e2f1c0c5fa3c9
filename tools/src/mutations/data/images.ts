import type { DataInvariant } from '../mutation.js';

const postgresScripts = 'images/postgres/recipe/files/lib';
const plantedTests = 'images/postgres/src/planted-files.test.ts';
const protections = 'packages/operator/src/commands/status/missing-protections';

/** Invariants of a definition's file and of the images that are built from it. */
export const imageInvariants: readonly DataInvariant[] = [
  {
    id: 'guest-scripts',
    rules: [
      {
        rule: 'a pin without the script is refused',
        file: 'packages/operator/src/commands/apply/guest-scripts.ts',
        find: 'pinned.guestScripts?.[path] !== undefined',
        put: 'true',
        test: ['packages/operator/src/commands/apply/plan-warnings.test.ts', 'the pinned image lacks'],
      },
    ],
    callSites: [
      {
        rule: 'plan and apply check the pin',
        file: 'packages/operator/src/commands/apply/provisioned-change.ts',
        find: 'requireGuestScripts(cluster);',
        put: '',
        test: ['packages/operator/src/commands/apply/plan-warnings.test.ts', 'the pinned image lacks'],
      },
    ],
  },
  {
    id: 'service-user',
    rules: [
      {
        rule: 'run-as drops the privileges of root',
        file: 'images/guest/node/files/lib/run-as',
        find: '[ "$(id -un)" != "$user" ] ||',
        put: 'false ||',
        test: [plantedTests, 'an undo renames nothing'],
      },
      {
        rule: 'a recorded version is validated',
        file: `${postgresScripts}/postgres-data.sh`,
        find: '|| is_major "$content"',
        put: '|| true',
        test: [plantedTests, 'and deletes nothing'],
      },
      {
        rule: 'a file is replaced, not written in place',
        file: `${postgresScripts}/postgres-data.sh`,
        find: 'write_file() { # path',
        put: 'write_file() { cat >"$1"; return',
        test: [plantedTests, 'a start replaces planted links'],
      },
      {
        rule: "an adopted member's user comes from its unit",
        file: 'packages/cassandra-probe/src/data-repair/install.ts',
        find: 'owner=$(systemctl show --value -p User "$unit")',
        put: 'owner=$(stat -c %u "$data")',
        test: ['packages/cassandra-probe/src/data-repair/install.test.ts', 'that of its unit'],
      },
      {
        rule: 'a node without run-as is reported',
        file: `${protections}.ts`,
        find: "=== 'absent'",
        put: "=== 'never'",
        test: [`${protections}.test.ts`, 'nodes with the older scripts'],
      },
    ],
    callSites: [
      {
        rule: 'the settings are merged as postgres',
        file: 'images/postgres/cluster/apply-settings',
        find: 'as_postgres jq',
        put: 'jq',
        test: [plantedTests, 'the settings are not merged'],
      },
      {
        rule: 'patronictl runs as postgres',
        file: `${postgresScripts}/patroni-state.sh`,
        find: 'as_postgres patronictl',
        put: 'patronictl',
        test: [plantedTests, 'a conversion runs every program'],
      },
      {
        rule: 'an undo renames as postgres',
        file: `${postgresScripts}/go-back.sh`,
        find: 'as_postgres mv',
        put: 'mv',
        test: [plantedTests, 'an undo renames nothing'],
      },
      {
        rule: 'the previous version is validated before a start',
        file: `${postgresScripts}/go-back.sh`,
        find: 'other=$(read_major before)',
        put: 'other=$(cat "$data/before" 2>/dev/null || :)',
        test: [plantedTests, 'and deletes nothing'],
      },
      {
        rule: 'the server metadata is read as consul',
        file: 'images/consul/recipe/files/lib/consul-configure',
        find: 'as_consul jq',
        put: 'jq',
        test: ['images/consul/src/configure.test.ts', 'root does not read a file'],
      },
      {
        rule: 'nodetool does not run as root',
        file: 'images/cassandra/cluster/files/nodetool',
        find: '[ "$(id -u)" != 0 ] ||',
        put: 'true ||',
        test: ['images/cassandra/src/scripts.test.ts', 'root runs nodetool as cassandra'],
      },
      {
        rule: 'status reports older images',
        file: 'packages/operator/src/commands/status/run.ts',
        find: 'of warnings)',
        put: 'of [])',
        test: [`${protections}.test.ts`, 'status prints the warning'],
      },
    ],
  },
  {
    id: 'node-role',
    rules: [
      {
        rule: 'only a definition that asks for the role keeps it',
        file: 'images/guest/cluster/cluster-image.ts',
        find: 'usesNodeRole !== true ||',
        put: '',
        test: ['images/guest/src/described-images.test.ts', "the node's role is denied"],
      },
      {
        rule: 'a server refuses to register checks',
        file: 'images/consul/recipe/files/lib/consul-doors',
        find: '"${registration:-allow}"',
        put: 'allow',
        test: ['images/consul/src/doors.test.ts', 'refuses to register checks'],
      },
    ],
    callSites: [
      {
        rule: "Consul's recipe denies the role",
        file: 'images/consul/recipe/consul-image.ts',
        find: "...denyRoleFiles('consul'),",
        put: '',
        test: ['packages/cli/src/recipes.test.ts', "denies a user the node's role"],
      },
      {
        rule: 'a new cluster refuses registrations',
        file: 'packages/consul-probe/src/service/consul-for-clients.ts',
        find: 'if (isNew) await',
        put: 'if (false) await',
        test: ['packages/consul-probe/src/service/consul-for-clients.test.ts', 'only a new cluster refuses'],
      },
    ],
  },
  {
    id: 'host-kernel',
    rules: [
      {
        rule: 'a failed detection counts as a container',
        file: 'images/guest/cluster/tune-kernel',
        find: '|| :)" != none',
        put: '|| :)" = docker',
        test: ['images/guest/src/tune-kernel.test.ts', 'a container never changes'],
      },
    ],
    callSites: [
      {
        rule: 'a container applies no setting',
        file: 'images/guest/cluster/tune-kernel',
        find: 'exit 0',
        put: ':',
        test: ['images/guest/src/tune-kernel.test.ts', 'a container never changes'],
      },
    ],
  },
  {
    id: 'saved-log',
    rules: [
      {
        rule: 'the log leaves the last free space',
        file: 'images/guest/cluster/save-log',
        find: '128 * mib',
        put: '0',
        test: ['images/guest/src/save-log.test.ts', 'the entries are saved later'],
      },
      {
        rule: 'a slow reader keeps no file open',
        file: 'packages/aws/src/guest/scripts/service-log.ts',
        find: '| tail -c 100M',
        put: '',
        test: ['packages/aws/src/guest/scripts/service-log.test.ts', 'no file of the volume is open'],
      },
    ],
    callSites: [
      {
        rule: 'a full log is rotated',
        file: 'images/guest/cluster/save-log',
        find: '|| mv "$log"',
        put: '|| : "$log"',
        test: ['images/guest/src/save-log.test.ts', 'two files of limited size'],
      },
    ],
  },
  {
    id: 'corruption-check',
    rules: [
      {
        rule: 'feature gates are joined',
        file: 'images/etcd/cluster/apply-settings',
        find: 'else ."feature-gates" = $gates',
        put: 'else .',
        test: ['images/etcd/src/settings.test.ts', 'feature gates are added'],
      },
    ],
    callSites: [
      {
        rule: 'gates that cannot be joined are refused',
        file: 'images/etcd/cluster/index.ts',
        find: '...gateProblems(request),',
        put: '',
        test: ['images/etcd/src/settings.test.ts', 'becomes its feature gate'],
      },
    ],
  },
  {
    id: 'parent-definition',
    rules: [
      {
        rule: "a file's owner is read",
        file: 'packages/operator/src/account/settings/project-folder.ts',
        find: '.includes(owner(file))',
        put: '.includes(owner(start))',
        test: [
          'packages/operator/src/account/settings/project-folder.test.ts',
          'in a parent folder is ignored',
        ],
      },
    ],
    callSites: [
      {
        rule: "another user's file is ignored",
        file: 'packages/operator/src/account/settings/project-folder.ts',
        find: '? folder : start',
        put: '? folder : folder',
        test: [
          'packages/operator/src/account/settings/project-folder.test.ts',
          'in a parent folder is ignored',
        ],
      },
    ],
  },
];
