import { pollUntil } from '@moult/member-fixture';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Certified, certified } from '../test-support/certificates.js';
import { Cluster } from '../test-support/cluster.js';
import { leftovers } from '../test-support/leftovers.js';
import { Member } from '../test-support/member.js';
import { memoryStore } from '../test-support/memory-store.js';
import { authorityStageAfter, readIssuingAuthority, writeAuthorityStage } from './replace-authority.js';
import { type Certificates, ensureAccessSecrets, serverSecretNames } from './secrets.js';

const servers = [1, 2, 3].map((number) => ({ name: `consul-${String(number)}`, serviceAddress: '' }));
const [secrets, operators] = [memoryStore(), memoryStore()];
const stores = { servers: secrets, operators };

const textOf = ({ key, certificate }: Certified): string => key + certificate;

const certificates: Certificates = {
  newAuthority: () => Promise.resolve(textOf(certified('moult consul clients'))),
  issue: (signing, { name }) => {
    const names = `subjectAltName=DNS:${name},DNS:server.dc1.consul`;
    return Promise.resolve(textOf(certified(name, [names], { certificate: signing, key: signing })));
  },
  extend: () => Promise.reject(new Error('nothing is extended here')),
};

const tls = `ca_file = "/tls/ca.pem" cert_file = "/tls/pair.pem" key_file = "/tls/pair.pem"
verify_incoming_rpc = true verify_outgoing = true verify_server_hostname = true`;

type Files = Readonly<Record<string, string>>;

const filesOf = (authority: string, pair: string): Files => ({
  '/tls/ca.pem': authority,
  '/tls/pair.pem': pair,
});

let cluster: Cluster;
let agent: Member;
/** An agent that gets its certificate from the servers (`auto_encrypt`) and has only the CA file. */
let certifiedByServers: Member;
let files: ReadonlyMap<string, Files>;

/** The TLS files that each server would load if it started now. */
async function stored(): Promise<typeof files> {
  const { authority, pair } = serverSecretNames;
  const read = await secrets.read([authority, ...servers.map(({ name }) => pair(name))]);
  const of = (name: string): string => read.get(name) ?? '';
  return new Map(servers.map(({ name }) => [name, filesOf(of(authority), of(pair(name)))]));
}

/** The TLS files that an application's agent would be issued now. */
async function issued(): Promise<Files> {
  const { signing, trusted } = await readIssuingAuthority({ secrets, operators });
  return filesOf(trusted, await certificates.issue(signing, { name: 'shop', serviceAddress: '' }));
}

/** Writes a key through each application's agent, retrying until a server accepts it. */
async function write(key: string): Promise<void> {
  for (const { client, spec } of [agent, certifiedByServers]) {
    const answer = await pollUntil(`a server to take ${key} from ${spec.node}`, () =>
      client.writeKey({ key, value: '1' }, { deadlineMs: 3_000 }).catch(() => null),
    );
    expect(answer, `${key} of ${spec.node}`).toBe('written');
  }
}

beforeAll(async () => {
  await ensureAccessSecrets(stores, { servers, mode: 'deny' }, certificates);
  files = await stored();
  const extra = `${tls} auto_encrypt { allow_tls = true }`;
  cluster = await Cluster.start({ extra, files: (node) => files.get(node) ?? {} });
  const addresses = cluster.members.map(({ spec }) => spec.address);
  const hcl = `server = false retry_join = ${JSON.stringify(addresses)} retry_interval = "1s"
disable_update_check = true ports { dns = -1 grpc = -1 }`;
  const start = async (node: string, last: string, more: string): Promise<Member> => {
    const address = addresses[0]?.replace(/\d+$/, last) ?? '';
    const volume = leftovers.name(node);
    return Member.start({ node, address, hcl: `${hcl}\n${more}`, volume, files: await issued() });
  };
  agent = await start('shop', '20', tls);
  const asks = 'ca_file = "/tls/ca.pem" verify_outgoing = true verify_server_hostname = true';
  certifiedByServers = await start('orders', '21', `${asks} auto_encrypt { tls = true }`);
}, 180_000);

afterAll(async () => {
  for (const one of [agent, certifiedByServers]) await one.remove();
  await cluster[Symbol.asyncDispose]();
});

it('servers and agents keep working during a CA rotation', async () => {
  const before = await issued();
  await write('before');
  const deleted = (): Promise<void> => Promise.resolve();
  let from: string | null = null;
  do {
    const to = authorityStageAfter(from, 'forward');
    const means = { servers, certificates, deleted };
    const inUse = await writeAuthorityStage(stores, { from, to }, means);
    files = await stored();
    for (const member of inUse === 'changed' ? cluster.members : []) {
      await member.replace(member.spec.hcl, files.get(member.spec.node));
      await cluster.settled();
      await write(`${String(to)}/${member.spec.node}`);
    }
    // Consul reloads certificates without a restart.
    if (to === 'authority-signs')
      for (const one of [agent, certifiedByServers]) await one.reload(await issued());
    from = to;
  } while (from !== null);
  // Servers refuse an agent that still has files from the old CA.
  await agent.replace(agent.spec.hcl, before);
  const refused = await pollUntil('an answer of the agent', () =>
    agent.client.writeKey({ key: 'after', value: '1' }).then(
      (answer) => answer,
      (error: unknown) => (/certificate|rpc error|500/.test(String(error)) ? String(error) : null),
    ),
  );
  expect(refused).not.toBe('written');
  await agent.replace(agent.spec.hcl, await issued());
  await write('anew');
}, 400_000);
