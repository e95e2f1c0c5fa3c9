import { createRequire } from 'node:module';
import { askPostgres, type Laboratory, findPostgresPrimary } from '@moult/laboratory';
import type { ProblemKind } from '@moult/rolling-upgrade/internal';
import type { TeamFolder } from './team-folder.js';

/** The mount point of a node's data volume. */
export const data = '/var/lib/moult/data';

/** A healthy cluster, with its leader if it has one, and another node. */
interface Scene {
  readonly lab: Laboratory;
  readonly team: TeamFolder;
  readonly leader: string;
  readonly follower: string;
}

/** How to harm a member of one service. */
interface Troubles {
  /** Files on the data volume that the service needs at its start, and the error for random bytes in them. */
  readonly damage: { readonly files: string; readonly error: RegExp };
  /** The generated JSON configuration, and a jq filter that makes it invalid. */
  readonly setting: { readonly file: string; readonly filter: string };
  /** Set if a start on a full disk leaves a file that the service cannot read afterwards. */
  readonly isBlockedByFullDisk?: true;
  /** A trouble from a public report. `cause` returns the affected node. */
  readonly own: {
    readonly kind: ProblemKind;
    readonly message: RegExp;
    readonly command: string;
    readonly cause: (scene: Scene) => Promise<string>;
  };
}

/** The troubles of each service that Moult creates. */
export const troubles: Readonly<Record<string, Troubles>> = {
  cassandra: {
    damage: { files: 'cassandra/data/system/local-*/*-Statistics.db', error: /CorruptSSTableException/ },
    setting: { file: '/run/cassandra/cassandra.yaml', filter: '.no_such_key = 1' },
    isBlockedByFullDisk: true,
    // A node is drained and never restarted. https://github.com/scylladb/scylladb/issues/3684 reports it for the same command.
    own: {
      kind: 'blocked',
      message: /drained/,
      command: 'ssh',
      cause: ({ lab, follower }) => lab.root(follower, 'nodetool drain').then(() => follower),
    },
  },
  consul: {
    damage: { files: 'consul/raft/raft.db', error: /invalid database/ },
    setting: { file: '/run/consul/config/*.json', filter: '.no_such_key = 1' },
    // A peers.json in the old format. https://github.com/hashicorp/nomad/issues/6475 reports it for the same Raft library.
    own: {
      kind: 'blocked',
      message: /peers\.json/,
      command: 'ssh',
      cause: async ({ lab, follower }) => {
        await lab.root(
          follower,
          `echo '["127.0.0.1:8300"]' >${data}/consul/raft/peers.json\nsystemctl restart consul`,
        );
        return follower;
      },
    },
  },
  etcd: {
    damage: { files: 'etcd/member/snap/db', error: /invalid database/ },
    setting: { file: '/run/etcd/config.json', filter: '."election-timeout" = 1' },
    // https://github.com/etcd-io/etcd/issues/1488
    own: {
      kind: 'stale-data',
      message: /removed from the cluster/,
      command: 'replace',
      cause: removeEtcdMember,
    },
  },
  mongodb: {
    damage: { files: 'mongodb/WiredTiger.wt', error: /WT_TRY_SALVAGE/ },
    setting: { file: '/run/mongodb/config.json', filter: '.noSuchKey = 1' },
    // https://github.com/RGBboy/mongodb-s3-backup/issues/13
    own: { kind: 'blocked', message: /fsyncLock/, command: 'connect', cause: lockPrimary },
  },
  postgres: {
    damage: { files: 'postgres/17/global/pg_control', error: /CRC checksum does not match/ },
    setting: {
      file: '/run/postgres/patroni.json',
      filter: '.postgresql.parameters.shared_preload_libraries = "absent"',
    },
    // https://github.com/patroni/patroni/issues/689
    own: { kind: 'stale-data', message: /removed the WAL/, command: 'replace', cause: removeNeededWal },
  },
};

async function removeEtcdMember({ lab, leader, follower }: Scene): Promise<string> {
  await using opened = await lab.openForObservation();
  const script = `set -e
cd /run/etcd/secrets
export ETCDCTL_CACERT=client-ca ETCDCTL_CERT=server-${leader} ETCDCTL_KEY=server-${leader} ETCDCTL_ENDPOINTS=https://127.0.0.1:2379
export ETCDCTL_DIAL_TIMEOUT=20s ETCDCTL_USER=root:${(await opened.reach.operatorOnly?.())?.get('root-password') ?? ''}
etcdctl member remove "$(etcdctl member list | grep ${follower} | cut -d , -f 1)"`;
  await lab.root(leader, script);
  return follower;
}

/** Evaluates `--eval` with the npm driver, for hosts without the MongoDB shell. */
const mongosh = `#!${process.execPath}
const { MongoClient } = require(${JSON.stringify(createRequire(import.meta.url).resolve('mongodb'))});
function connect(uri) {
  const client = new MongoClient(uri);
  const send = (command) => client.db('admin').command(command).finally(() => client.close());
  return { adminCommand: send, fsyncLock: () => send({ fsync: 1, lock: true }), fsyncUnlock: () => send({ fsyncUnlock: 1 }) };
}
eval(process.argv.at(-1));
`;

/** Puts a stand-in for the MongoDB shell at the end of the team's `PATH`, so that an installed shell takes precedence. */
export async function installMongosh(team: TeamFolder): Promise<void> {
  await team.write('mongosh', mongosh);
  await team.run('chmod', '+x', 'mongosh');
  team.variables = { ...team.variables, PATH: `${process.env['PATH'] ?? ''}:${team.path}` };
}

async function lockPrimary({ team, leader }: Scene): Promise<string> {
  await installMongosh(team);
  await team.moult('connect dev -- mongosh --nodb --eval connect(process.env.MONGODB_URI).fsyncLock()');
  return leader;
}

/** Writes more WAL than a stopped standby's slot may keep, which is a quarter of the volume. */
async function removeNeededWal({ lab, follower }: Scene): Promise<string> {
  await lab.root(follower, 'systemctl stop postgres');
  const primary = await findPostgresPrimary(lab);
  for (let segment = 0; segment < 40; segment += 1)
    await askPostgres(lab, primary, "select pg_logical_emit_message(false, 'test', ''), pg_switch_wal()");
  await askPostgres(lab, primary, 'checkpoint');
  await lab.root(follower, 'systemctl start postgres');
  return follower;
}
