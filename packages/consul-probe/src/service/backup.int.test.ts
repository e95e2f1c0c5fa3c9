import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { gunzipSync } from 'node:zlib';
import { pollUntil } from '@moult/member-fixture';
import { httpTransport } from '@moult/member-probe';
import type { AccessContext, RestoreContext } from '@moult/service';
import { beforeAll, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { openConsulTransport } from '../access/consul-api.js';
import { ensureAccessSecrets, operatorSecretNames, serverSecretNames } from '../access/secrets.js';
import { consulAcl } from '../client/acl.js';
import { ask, askFor } from '../client/ask.js';
import { consulClient } from '../client/client.js';
import { readMeshRoot, readSessions } from '../snapshot/contents.js';
import { ClientAgent } from '../test-support/client-agent.js';
import { Cluster } from '../test-support/cluster.js';
import { memoryStore } from '../test-support/memory-store.js';
import { consulBackup } from './backup.js';
import { accessToConsul } from './consul-access.js';
import { gossipKeyName } from './gossip-key.js';
import { consulLoader, takeSnapshot } from './loader.js';
import { openManager } from './manager.js';
import { isConstrained } from './mesh-ca.js';
import { recordMeshRoot } from './mesh-record.js';
import { certificatesFrom } from './server-certificates.js';

interface Environment extends AsyncDisposable {
  readonly cluster: Cluster;
  readonly context: AccessContext;
  /** Queries the API with the initial management token. */
  readonly get: <Value>(path: string, schema: z.ZodType<Value>) => Promise<Value>;
}

const roots = z.object({ TrustDomain: z.string(), Roots: z.array(z.object({ RootCert: z.string() })) });
const caConfiguration = z.object({ Config: z.object({ PrivateKey: z.string() }) });
const catalog = z.array(z.object({ Address: z.string() }));

/** Starts servers with ACLs and TLS as `images/consul` configures them, and enables access as `create` does, unless they stand for emptied ones. */
async function createEnvironment(environment: string, size: number, isEmptied = false): Promise<Environment> {
  const gossipKey = randomBytes(32).toString('base64');
  const [secrets, operators] = [memoryStore({ [gossipKeyName]: gossipKey }), memoryStore()];
  const names = Array.from({ length: size }, (_, at) => `consul-${String(at + 1)}`);
  const servers = names.map((name) => ({ name, serviceAddress: '127.0.0.1' }));
  const now = Date.now();
  const certificates = certificatesFrom(now, environment);
  await ensureAccessSecrets({ servers: secrets, operators }, { servers, mode: 'deny' }, certificates);
  const stored = await secrets.read(await secrets.list());
  const secret = (name: string): string => stored.get(name) ?? '';
  const token = secret(serverSecretNames.first);
  const cluster = await Cluster.start({
    size,
    token,
    extra: `datacenter = "${environment}" primary_datacenter = "${environment}" encrypt = "${gossipKey}"
ca_file = "/tls/ca.pem" cert_file = "/tls/pair.pem" key_file = "/tls/pair.pem"
verify_incoming_rpc = true verify_outgoing = true verify_server_hostname = true
auto_encrypt { allow_tls = true }`,
    files: (node) => ({
      '/tls/ca.pem': secret(serverSecretNames.authority),
      '/tls/pair.pem': secret(serverSecretNames.pair(node)),
    }),
  });
  const dial = (node: string, port: number) => async (signal: AbortSignal) => {
    const socket = connect(port, cluster.member(node).spec.address);
    await once(socket, 'connect', { signal });
    return socket;
  };
  const reach = {
    nodes: names,
    forward: (node: string, port: number) => Promise.resolve(dial(node, port)),
    operatorOnly: async () => operators.read(await operators.list()),
  };
  const nodes = cluster.members.map(({ spec }) => ({ name: spec.node, serviceAddress: spec.address }));
  const description = { environment, cluster: 'consul', nodes };
  const context = { description, reach, secrets, operators, now } as unknown as AccessContext;
  if (!isEmptied) await accessToConsul.enable(context, 'if-wanted');
  const caller = {
    transport: await openConsulTransport(context.reach, 'consul-1'),
    token,
    deadlineMs: 10_000,
  };
  return {
    cluster,
    context,
    get: (path, schema) => askFor(caller, { method: 'GET', path }, schema),
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}

async function issue({ context }: Environment): Promise<Readonly<Record<string, string>>> {
  const issued = await accessToConsul.issue(context, { name: 'shop', prefix: null, days: 1 });
  if (issued.kind !== 'issued') throw new Error(issued.because);
  return issued.files;
}

function save({ context }: Environment): Promise<Uint8Array> {
  if (consulBackup.method !== 'snapshot') throw new Error('Consul has its own snapshots');
  return consulBackup.save(context.reach, 'consul-1');
}

let backup: Pick<RestoreContext, 'saved' | 'snapshot'>;
let source: { readonly caKey: string; readonly shopToken: string };

beforeAll(async () => {
  await using prod = await createEnvironment('prod', 3);
  const { token: shopToken = '' } = await issue(prod);
  await prod.cluster.member('consul-1').client.writeKey({ key: 'shop/kept', value: '1' });
  const caller = await openManager(prod.context);
  for (const Behavior of ['release', 'delete']) {
    const body = JSON.stringify({ Name: `${Behavior}\nnext:`, Behavior, Checks: [] });
    const { ID } = await askFor(
      caller,
      { method: 'PUT', path: '/v1/session/create', body },
      z.object({ ID: z.string() }),
    );
    const value = Uint8Array.of(0xff, 0xc1);
    await ask(caller, { method: 'PUT', path: `/v1/kv/locks/${Behavior}?acquire=${ID}`, body: value });
  }
  const { Config } = await prod.get('/v1/connect/ca/configuration', caConfiguration);
  source = { caKey: Config.PrivateKey, shopToken };
  backup = {
    snapshot: await save(prod),
    saved: await consulBackup.secrets(prod.context),
  };
  expect(gunzipSync(backup.snapshot).includes(source.caKey)).toBe(true);
}, 120_000);

/** Runs each step twice, as a resumed restore does. It retries them as a restore does, because servers know no token right after a load. */
async function restore({ context }: Environment): Promise<void> {
  const { loader } = consulBackup;
  if (loader.kind !== 'online') throw new Error('Consul loads snapshots online');
  const restoring = { ...context, ...backup };
  const [load, repair] = [() => loader.load(restoring, null), () => consulBackup.repairLogins(restoring)];
  for (const step of [load, load, repair, repair])
    await vi.waitFor<unknown>(step, { timeout: 60_000, interval: 500 });
}

async function expectOwnTokensOnly({ context }: Environment): Promise<void> {
  const transport = await openConsulTransport(context.reach, 'consul-1');
  const isValid = async (token = ''): Promise<boolean> =>
    (await consulAcl(transport, { token }).ownAccessor()) !== null;
  const own = await consulBackup.secrets(context);
  const { first, agent } = serverSecretNames;
  for (const name of [first, agent, operatorSecretNames.moult, operatorSecretNames.operator])
    expect([await isValid(own.get(name)), await isValid(backup.saved.get(name))], name).toEqual([
      true,
      false,
    ]);
  expect(await isValid(source.shopToken)).toBe(true);
}

test.each([
  ['another environment', 'staging', 3],
  ['a smaller new cluster of the same environment', 'prod', 1],
])(
  'a backup is restored to %s, which keeps its own CA, servers and tokens',
  async (_, environment, size) => {
    await using target = await createEnvironment(environment, size);
    const ownRoots = await target.get('/v1/connect/ca/roots', roots);
    await restore(target);

    expect(await target.get('/v1/connect/ca/roots', roots)).toEqual(ownRoots);
    const state = gunzipSync(await save(target));
    expect(state.includes(source.caKey)).toBe(false);
    await expectOwnTokensOnly(target);
    const addresses = target.cluster.members.map(({ spec }) => spec.address);
    const registered = await target.get('/v1/catalog/nodes', catalog);
    expect(registered.filter(({ Address }) => !addresses.includes(Address))).toEqual([]);

    const files = await issue(target);
    const address = addresses[0]?.replace(/\d+$/, '21') ?? '';
    const configuration = JSON.parse(files['agent.json'] ?? '') as object;
    await using agent = await ClientAgent.start({ address, configuration, authority: files['ca.pem'] ?? '' });
    const client = consulClient(httpTransport({ scheme: 'http', host: address, port: 8500 }), {
      token: files['token'] ?? '',
    });
    const write = () => client.writeKey({ key: 'shop/new', value: '2' }).catch(() => null);
    expect(await pollUntil('the agent to write', write)).toBe('written');
    expect(await agent.said()).toContain('automatically upgraded to TLS');
    expect((await client.readPrefix('shop/', 'consistent')).entries).toHaveLength(2);
  },
  180_000,
);

test('a snapshot tells its sessions with their locks, and a restore ends those whose end deletes no key', async () => {
  const sessions = await readSessions(backup.snapshot);
  expect(
    sessions.flatMap(({ locks, deletesKeys }) => locks.map((key) => [key, deletesKeys])).toSorted(),
  ).toEqual([
    ['locks/delete', true],
    ['locks/release', false],
  ]);
  await using target = await createEnvironment('prod', 1);
  const caller = await openManager(target.context);
  const body = JSON.stringify({ Name: 'ephemeral', Behavior: 'delete', Checks: [] });
  const session = z.object({ ID: z.string() });
  const [kept, ended] = await Promise.all(
    [body, '{"Name":"a\\nnext: b"}'].map((one) =>
      askFor(caller, { method: 'PUT', path: '/v1/session/create', body: one }, session),
    ),
  );
  await ask(caller, { method: 'PUT', path: `/v1/kv/kept?acquire=${kept?.ID ?? ''}` });
  await ask(caller, { method: 'PUT', path: `/v1/kv/ended?acquire=${ended?.ID ?? ''}` });
  // Without a snapshot, the sessions are those of the running servers.
  const lines = await consulBackup.releaseLocks?.({
    ...target.context,
    ...backup,
    snapshot: new Uint8Array(),
  });
  expect(lines).toContainEqual(
    expect.stringMatching(/"a\\nnext: b" on "consul-1" is ended, which has released "ended"$/),
  );
  expect(lines).toContainEqual(expect.stringContaining('holds "kept" again'));
  expect(await target.get('/v1/session/list', z.array(session))).toEqual([kept]);
  expect(await target.get('/v1/kv/?keys', z.array(z.string()))).toEqual(['ended', 'kept']);
}, 120_000);

test.each([
  ['its own current CA', true],
  ['a new CA with name constraints', false],
])(
  'emptied servers get %s',
  async (_, isCurrent) => {
    await using target = await createEnvironment('prod', 1, true);
    const saved = await readMeshRoot(backup.snapshot);
    await recordMeshRoot(target.context.operators, isCurrent ? saved : null);
    const restoring = { ...target.context, ...backup, isOwnBackup: true };
    const loaded = await pollUntil('the backup to load', () =>
      consulLoader.load(restoring, null).then(
        (warning) => ({ warning }),
        () => null,
      ),
    );
    const root = await readMeshRoot(await takeSnapshot(await openManager(target.context)));
    expect([loaded.warning === null, root?.trustDomain === saved?.trustDomain]).toEqual([
      isCurrent,
      isCurrent,
    ]);
    expect(root !== null && isConstrained(root, 'prod')).toBe(true);
  },
  120_000,
);
