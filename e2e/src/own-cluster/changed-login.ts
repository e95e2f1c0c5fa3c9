import { randomBytes } from 'node:crypto';
import { expectReason, type Laboratory } from '@moult/laboratory';
import { MemberSession, resolveMemberRoute, readSecret } from '@moult/member-probe/internal';
import type { ClusterConnection, ServiceDefinition } from '@moult/service';
import cassandra from 'cassandra-driver';
import { MongoClient } from 'mongodb';
import { expect } from 'vitest';
import { findNext } from './advised-cluster.js';
import type { TeamFolder } from './team-folder.js';

interface Place {
  readonly service: ServiceDefinition;
  readonly lab: Laboratory;
  readonly team: TeamFolder;
}

/** A change that an administrator makes with the service's own tools, and the secrets that it invalidates. */
interface LoginChange {
  readonly secrets: readonly string[];
  readonly perform: (reach: ClusterConnection, lab: Laboratory) => Promise<unknown>;
}

const password = 'chosen-by-the-administrator';
const requestMs = 60_000;

const changes: Readonly<Record<string, readonly LoginChange[]>> = {
  cassandra: [{ secrets: ['password-admin', 'password-moult'], perform: changeCassandraPasswords }],
  // The management token is not listed, because any election creates it again.
  consul: [{ secrets: ['moult-token'], perform: replaceConsulTokens }],
  etcd: [{ secrets: ['root-password', 'operator-password'], perform: changeEtcdPasswords }],
  mongodb: ['admin', 'moult'].map((user) => ({
    secrets: [`password-${user}`],
    perform: (reach) => changeMongoPassword(reach, user),
  })),
  postgres: [{ secrets: ['superuser-password', 'replication-password'], perform: changePostgresPasswords }],
};

/** Changes the administrator's password or token in the healthy cluster `dev`, and recovers by doing only what `status` prints. */
export async function outliveChangedLogin(place: Place): Promise<void> {
  const own = changes[place.service.name];
  if (own === undefined) throw new Error(`no change of a login is defined for ${place.service.name}`);
  for (const change of own) await outliveChange(place, change);
}

async function outliveChange(
  { service, lab, team }: Place,
  { secrets, perform }: LoginChange,
): Promise<void> {
  await using opened = await lab.openForObservation('dev');
  const { nodes } = opened.reach;
  const readStarts = (): Promise<string[]> =>
    Promise.all(
      nodes.map((node) => lab.root(node, `systemctl show -p InvocationID -p ActiveState ${service.name}`)),
    );
  const starts = await readStarts();
  await perform(opened.reach, lab);

  const status = await team.moult('status dev');
  process.stdout.write(`${status}\n`);
  for (const secret of secrets) expect(status).toContain(`/${secret}`);
  expect(status).not.toMatch(/moult (replace|repair|restore)/);
  for (const line of [`replace dev ${nodes.at(-1) ?? ''} --rebuild --yes`, 'backup dev']) {
    const said = await team.moult(line, 4);
    expectReason({ said }, 'not-let-in');
    expect(
      secrets.some((secret) => said.includes(`/${secret}`)),
      said,
    ).toBe(true);
  }

  const next = /\nnext: .*?moult (.+)$/.exec(status)?.[1];
  if (next === undefined) throw new Error('status does not end with a command');
  process.stdout.write(`${await team.moult(next)}\n`);
  expect(await team.moult('status dev')).not.toMatch(/^next:|reject/m);
  expect(await readStarts()).toEqual(starts);
}

/** Deletes the secrets of `dev` that no node has a copy of, and recovers as docs/guides/reset-a-login.md#restore-a-deleted-secret says. */
export async function outliveDeletedSecrets({ service, lab, team }: Place): Promise<void> {
  const secrets = lab.secrets();
  const passwords = (await secrets.list()).filter((name) => name.startsWith('password-'));
  const replacements = new Map(passwords.map((name) => [name, randomBytes(24).toString('hex')]));
  if (service.name === 'cassandra') {
    const { nodes } = await lab.describe();
    const lines = nodes.map(({ serviceAddress, name }) => `${serviceAddress} ${name}\n`);
    replacements.set('addresses', lines.join(''));
  }
  await secrets.delete([...replacements.keys()]);

  const said = await team.moult('apply dev --yes', 4);
  process.stdout.write(`${said}\n`);
  expectReason({ said }, 'secret-missing');
  expect(said).toContain('--reset-logins');
  const status = await team.moult('status dev');
  process.stdout.write(`${status}\n`);
  expect(findNext(status)).toMatch(/^plan dev/);

  for (const [name, value] of replacements) await secrets.replace(name, value);
  const reset = await team.moult('renew-certificates dev --reset-logins');
  for (const name of passwords) expect(reset).toContain(`/${name}`);
  expect(await team.moult('status dev')).not.toMatch(/^next:|reject/m);
  await team.moult('apply dev --yes');
}

/** Deletes the certificate with which Moult queries etcd, and recovers by doing only what `apply` prints. */
export async function outliveDeletedCertificate({ lab, team }: Place): Promise<void> {
  const instances = await lab.instances();
  await lab.secrets().delete(['operator']);
  const said = await team.moult('apply dev --yes', 4);
  expectReason({ said }, 'secret-missing');
  process.stdout.write(`${said}\n${await team.moult(findNext(said))}\n`);
  await team.moult('plan dev');
  expect(await lab.instances()).toEqual(instances);
}

async function changePostgresPasswords({ nodes }: ClusterConnection, lab: Laboratory): Promise<void> {
  const script = `sql() { runuser -u postgres -- psql -XAtq -h /run/postgres -c "$1"; }
cd /
[ "$(sql 'select pg_is_in_recovery()')" = t ] ||
  sql "alter role postgres password '${password}'; alter role replicator password '${password}'"`;
  for (const node of nodes) await lab.root(node, script);
}

async function changeEtcdPasswords(reach: ClusterConnection, lab: Laboratory): Promise<void> {
  const [node = ''] = reach.nodes;
  const script = `set -e
cd /run/etcd/secrets
export ETCDCTL_CACERT=client-ca ETCDCTL_CERT=server-${node} ETCDCTL_KEY=server-${node} ETCDCTL_ENDPOINTS=https://127.0.0.1:2379
export ETCDCTL_USER=root:${(await reach.operatorOnly?.())?.get('root-password') ?? ''}
for user in operator root; do
  echo ${password} | etcdctl --dial-timeout 20s --command-timeout 20s user passwd $user --interactive=false
done`;
  await lab.root(node, script);
}

/** Creates a management token, and deletes the two that could create others. */
async function replaceConsulTokens(reach: ClusterConnection, lab: Laboratory): Promise<void> {
  const stored = await reach.operatorOnly?.();
  const [management = '', moult = ''] = ['management-token', 'moult-token'].map((name) => stored?.get(name));
  const script = `set -e
acl() { echo "X-Consul-Token: $1" | curl -fsS -H @- -X "$2" -d "\${4:-}" "http://127.0.0.1:8500/v1/acl/$3"; }
own=$(acl ${management} PUT token '{"Policies":[{"Name":"global-management"}]}' | jq -er .SecretID)
for token in ${management} ${moult}; do
  acl "$own" DELETE "token/$(acl $token GET token/self | jq -er .AccessorID)"
done`;
  await lab.root(reach.nodes[0] ?? '', script);
}

async function changeMongoPassword(reach: ClusterConnection, user: string): Promise<void> {
  const auth = { username: 'admin', password: await readSecret(reach, 'password-admin') };
  for (const node of reach.nodes) {
    const session = new MemberSession<MongoClient>({
      protocol: 'mongodb',
      route: () => resolveMemberRoute(reach, node, 27_017),
      create: (path) =>
        Promise.resolve(
          new MongoClient(`mongodb://${encodeURIComponent(path)}`, { directConnection: true, auth }),
        ),
      connect: (client) => client.connect(),
      close: (client) => client.close(),
    });
    const run = (command: Record<string, unknown>): Promise<Record<string, unknown>> =>
      session.use(AbortSignal.timeout(requestMs), (client) => client.db('admin').command(command));
    if ((await run({ hello: 1 }))['isWritablePrimary'] !== true) continue;
    await run({ updateUser: user, pwd: password, writeConcern: { w: 'majority' } });
    return;
  }
  throw new Error('the replica set has no primary');
}

/** Changes the password of `moult` too, because no run needs `admin`. */
async function changeCassandraPasswords(reach: ClusterConnection, lab: Laboratory): Promise<void> {
  const credentials = { username: 'admin', password: await readSecret(reach, 'password-admin') };
  const { AllowListPolicy, RoundRobinPolicy } = cassandra.policies.loadBalancing;
  const session = new MemberSession<cassandra.Client>({
    protocol: 'cql',
    route: () => resolveMemberRoute(reach, reach.nodes[0] ?? '', 9042),
    // Node.js opens a port that is a path as a Unix socket.
    create: (path) =>
      Promise.resolve(
        new cassandra.Client({
          contactPoints: ['127.0.0.1'],
          credentials,
          isMetadataSyncEnabled: false,
          policies: { loadBalancing: new AllowListPolicy(new RoundRobinPolicy(), [`127.0.0.1:${path}`]) },
          protocolOptions: { port: path as unknown as number, maxVersion: 4 },
        }),
      ),
    connect: (client) => client.connect(),
    close: (client) => client.shutdown(),
  });
  await session.use(AbortSignal.timeout(requestMs), async (client) => {
    for (const role of ['moult', 'admin'])
      await client.execute(`ALTER ROLE ${role} WITH PASSWORD = '${password}'`);
  });
  for (const node of reach.nodes) await lab.root(node, 'nodetool invalidatecredentialscache');
}
