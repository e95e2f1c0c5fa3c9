import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { gunzipSync } from 'node:zlib';
import { until } from '@moult/member-fixture';
import { httpTransport } from '@moult/member-probe';
import type { AccessContext, RestoreContext } from '@moult/service';
import { beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { consulTransport } from '../access/consul-api.js';
import { ensureAccessSecrets, operatorSecretNames, serverSecretNames } from '../access/secrets.js';
import { consulAcl } from '../client/acl.js';
import { askFor } from '../client/ask.js';
import { consulClient } from '../client/client.js';
import { ClientAgent } from '../test-support/client-agent.js';
import { Cluster } from '../test-support/cluster.js';
import { memoryStore } from '../test-support/memory-store.js';
import { consulBackup } from './backup.js';
import { accessToConsul } from './consul-access.js';
import { gossipKeyName } from './gossip-key.js';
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

/** Starts servers with ACLs and TLS as `images/consul` configures them, and enables access as `create` does. */
async function createEnvironment(environment: string, size: number): Promise<Environment> {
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
  await accessToConsul.enable(context, 'if-wanted');
  const caller = { transport: await consulTransport(context.reach, 'consul-1'), token, deadlineMs: 10_000 };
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
  const { Config } = await prod.get('/v1/connect/ca/configuration', caConfiguration);
  source = { caKey: Config.PrivateKey, shopToken };
  backup = {
    snapshot: await save(prod),
    saved: await consulBackup.secrets(prod.context),
  };
  expect(gunzipSync(backup.snapshot).includes(source.caKey)).toBe(true);
}, 120_000);

/** Runs each step twice, as a resumed restore does. */
async function restore({ context }: Environment): Promise<void> {
  const { loader } = consulBackup;
  if (loader.kind !== 'online') throw new Error('Consul loads snapshots online');
  const restoring = { ...context, ...backup };
  await loader.load(restoring, null);
  await loader.load(restoring, null);
  await consulBackup.repairLogins(restoring);
  await consulBackup.repairLogins(restoring);
}

async function expectOwnTokensOnly({ context }: Environment): Promise<void> {
  const transport = await consulTransport(context.reach, 'consul-1');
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
    const client = consulClient(httpTransport({ scheme: 'http', host: address, port: 8500 }));
    const write = () => client.writeKey({ key: 'shop/new', value: '2' }).catch(() => null);
    expect(await until('the agent to write', write)).toBe('written');
    expect(await agent.said()).toContain('automatically upgraded to TLS');
    expect((await client.readPrefix('shop/', 'consistent')).entries).toHaveLength(2);
  },
  180_000,
);
