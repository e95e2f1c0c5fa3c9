import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import {
  etcdMember,
  type ClusterSession,
  type InfraRelease,
  operatorSecrets,
  postgresMember,
  postgresService,
  type ServiceReach,
} from '@moult/cli';
import type { ClusterDescription } from '@moult/cluster-stack';
import { etcdSecretNames } from '@moult/etcd-probe';
import { loadDefinition } from '@moult/image-builder';
import { infraPostgresV1 } from '@moult/infra-postgres-v1';
import { infraPostgresV2 } from '@moult/infra-postgres-v2';
import { infraPostgresV3 } from '@moult/infra-postgres-v3';
import { watchCluster } from '../cluster/watched-cluster.js';
import { workspace } from '../cloud/workspace.js';
import { postgresQuorumProbe, postgresTarget, table } from '@moult/postgres-probe/workload';
import { poolThrough, PostgresPools } from '@moult/postgres-probe/workload';
import { etcd } from './etcd.js';
import { neverHealthy } from './never-healthy.js';
import type { ClientsReach, RehearsedService } from '../rehearsed-service.js';
import { loginName, withLogin } from './with-login.js';

const port = 5432;
const user = 'rehearsal';
/** A member that has just been proved answers at once (ms). */
const selfMs = 10_000;

const authorityOf = async (reach: ServiceReach): Promise<string> =>
  (await reach.secrets()).get(etcdSecretNames.clientAuthority) ?? '';

/** One for all clients, or all watchers, of a process. */
interface Pools {
  readonly pools: PostgresPools;
  readonly addresses: Map<string, string>;
}

function keptFor<Reach extends ServiceReach>(make: (reach: Reach) => PostgresPools): (reach: Reach) => Pools {
  const known = new WeakMap<Reach, Pools>();
  return (reach) => {
    const made = known.get(reach) ?? { pools: make(reach), addresses: new Map<string, string>() };
    known.set(reach, made);
    return made;
  };
}

/** From a machine in the clients' group, with a login of their own. */
const applicationsOf = keptFor((reach: ClientsReach) => {
  const { fromOutside } = reach;
  if (fromOutside === undefined) throw new Error('the clients have no machine');
  return new PostgresPools(reach.nodes, async (node) => {
    const password = (await reach.operatorOnly?.())?.get(loginName) ?? '';
    const ca = await authorityOf(reach);
    return poolThrough(() => fromOutside(node, port), { node, ca, user, password });
  });
});

const operatorsOf = keptFor(
  (reach: ServiceReach) =>
    new PostgresPools(reach.nodes, async (node) => {
      const secrets = await reach.secrets();
      // Asked for each connection: the machine behind the node may be another one by then.
      const dial = async () => (await reach.forward(node, port))();
      const login = { user: 'postgres', password: secrets.get('superuser-password') ?? '' };
      return poolThrough(dial, { node, ca: await authorityOf(reach), ...login });
    }),
);

/** Makes a user that may read and write one table, and nothing else. */
async function admit(session: ClusterSession, description: ClusterDescription): Promise<void> {
  await using cluster = await watchCluster(session, description);
  const { pools } = operatorsOf(cluster.reach);
  const password = randomBytes(24).toString('hex');
  const [schema = ''] = table.split('.');
  for (const statement of [
    `create role ${user} login password '${password}'`,
    `create schema ${schema}`,
    `create table ${table} (key text primary key, value text not null)`,
    `grant usage on schema ${schema} to ${user}`,
    `grant select, insert, update on ${table} to ${user}`,
  ]) {
    const answer = await pools.atLeader([statement], AbortSignal.timeout(selfMs));
    if (answer.kind !== 'ok') throw new Error(`the clients got no login: ${answer.because}`);
  }
  await operatorSecrets(session).replace(loginName, password);
}

function between(from: InfraRelease, to: InfraRelease): RehearsedService {
  const unhealthy = `${to.image.version}-never-healthy`;
  return {
    name: postgresService.name,
    from: withLogin(from),
    to: withLogin(to),
    neverHealthy: withLogin({ ...to, image: { name: 'postgres', version: unhealthy } }),
    definition: async (version) => {
      const definitionOf = (one: string) => loadDefinition(join(workspace, 'images/postgres', one));
      return version === unhealthy
        ? neverHealthy(await definitionOf(to.image.version), { unit: 'postgres', version })
        : definitionOf(version);
    },
    // A commit waits until a standby follows the new leader.
    maxOutageMs: 6_000,
    // Twice as long as a standby takes to say that it hears nothing from its leader.
    bakes: { bakeMs: 10_000, canaryBakeMs: 10_000 },
    // Another member may lead when the lock of a dead one has run out, after 20 s.
    takeoverMs: 40_000,
    admit,
    target: (node, reach) => postgresTarget(node, applicationsOf(reach).pools),
    quorumProbe: (node, reach) => postgresQuorumProbe(etcd.quorumProbe(node, reach), operatorsOf(reach)),
    self: async (node, reach) => {
      const limits = { deadlineMs: selfMs };
      const [vote, database] = await Promise.all([etcdMember(reach, node), postgresMember(reach, node)]);
      const [{ memberId }, { version }] = await Promise.all([vote.status(limits), database.status(limits)]);
      return { nodeId: memberId, version };
    },
  };
}

/** PostgreSQL 15.18 to 15.20, and Debian 12 to 13 below it. */
export const postgres: RehearsedService = between(infraPostgresV1, infraPostgresV2);

/** PostgreSQL 15 to 17. Nobody writes while the data is converted. */
export const postgresMajor: RehearsedService = {
  ...between(infraPostgresV2, infraPostgresV3),
  listedAs: 'postgres-major',
  maxOutageMs: 45_000,
};
