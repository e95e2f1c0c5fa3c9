import { randomBytes, randomUUID } from 'node:crypto';
import { pollUntil } from '@moult/member-fixture';
import { httpTransport } from '@moult/member-probe';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { consulAcl } from '../client/acl.js';
import { consulAuthority } from '../client/authority.js';
import { consulClient } from '../client/client.js';
import { certified } from '../test-support/certificates.js';
import { certificateOf, ClientAgent } from '../test-support/client-agent.js';
import { Cluster } from '../test-support/cluster.js';
import { memoryStore } from '../test-support/memory-store.js';
import { agentConfiguration } from './agent-configuration.js';
import { endTokens, issueTokens } from './applications.js';
import type { ConsulAccessPlace } from './demand-token.js';
import { serverSecretNames } from './secrets.js';

const first = randomUUID();
const gossipKey = randomBytes(32).toString('base64');
const serverName = 'server.dc1.consul';
const authority = certified('servers');
const server = certified('server', [`subjectAltName=DNS:${serverName}`], authority);

/** The configuration of servers with TLS for RPC, as `images/consul` writes it. */
const requiresTls = `
encrypt = "${gossipKey}"
ca_file = "/tls/ca.pem" cert_file = "/tls/cert.pem" key_file = "/tls/key.pem"
verify_incoming_rpc = true verify_outgoing = true verify_server_hostname = true
auto_encrypt { allow_tls = true }`;

const shop = { name: 'shop', prefix: 'shop/', ends: null };
let cluster: Cluster;
let place: ConsulAccessPlace;

beforeAll(async () => {
  const { certificate, key } = server;
  const files = { '/tls/ca.pem': authority.certificate, '/tls/cert.pem': certificate, '/tls/key.pem': key };
  cluster = await Cluster.start({ token: first, extra: requiresTls, files });
  const transport = httpTransport({ scheme: 'http', host: addressOf(11), port: 8500 });
  place = {
    servers: cluster.members.map(({ spec }) => spec.node),
    acl: (_, token) => Promise.resolve(consulAcl(transport, token === undefined ? {} : { token })),
    secrets: memoryStore({ [serverSecretNames.first]: first }),
    operators: memoryStore(),
  };
});
afterAll(() => cluster[Symbol.asyncDispose]());

const addressOf = (last: number): string =>
  cluster.member('consul-1').spec.address.replace(/\d+$/, String(last));

/** Starts an application's agent as `access issue` configures it. `asks` lists extra names to request in its certificate. */
function startAgent(last: number, token: string, asks: readonly string[] = []): Promise<ClientAgent> {
  const configuration = agentConfiguration({
    datacenter: 'dc1',
    name: `shop-${String(last)}`,
    servers: cluster.members.map(({ spec }) => spec.address),
    gossipKey,
    token,
    tls: 'named',
    certifiedBy: 'servers',
    version: '1.8.7',
  });
  const more = asks.length === 0 ? {} : { auto_encrypt: { tls: true, dns_san: asks } };
  return ClientAgent.start({
    address: addressOf(last),
    configuration: { ...configuration, ...more },
    authority: authority.certificate,
  });
}

/** The outcome of writing a key through the agent, or null while the agent is not listening or knows no server. */
const written = (last: number): Promise<string | null> =>
  consulClient(httpTransport({ scheme: 'http', host: addressOf(last), port: 8500 }))
    .writeKey({ key: 'shop/a', value: '1' })
    .catch(() => null);

test('servers issue an agent a 72-hour certificate, and reissue it automatically', async () => {
  await using agent = await startAgent(21, (await issueTokens(place, shop)).application.secret);
  expect(await pollUntil('the agent to write', () => written(21))).toBe('written');
  expect(await agent.said()).toContain('automatically upgraded to TLS');
  const made = await certificateOf(addressOf(21));
  const hours = (Date.parse(made?.valid_to ?? '') - Date.now()) / 3_600_000;
  expect(hours).toBeGreaterThan(71);
  expect(hours).toBeLessThanOrEqual(72);
  // Changing the CA makes the agent request a new certificate before the old one expires.
  const transport = httpTransport({ scheme: 'http', host: addressOf(11), port: 8500 });
  const limited = certified('agents', ['nameConstraints=critical,excluded;DNS:dc1.consul']);
  await consulAuthority(transport, { token: first }).replace(limited);
  const renewed = await pollUntil('another certificate', async () => {
    const seen = await certificateOf(addressOf(21));
    return seen?.issuer.CN === 'agents' ? seen : null;
  });
  expect(renewed.serialNumber).not.toBe(made?.serialNumber);
  expect(await written(21)).toBe('written');
});

// Safety rule: servers treat any peer with a server's name as a server, and replicate all data to it.
test('an agent that requests a server’s name is refused once the CA has name constraints', async () => {
  await using agent = await startAgent(22, (await issueTokens(place, shop)).application.secret, [serverName]);
  const seen = await pollUntil('its certificate', () => certificateOf(addressOf(22)));
  expect(seen.subjectaltname).toContain(serverName);
  await pollUntil('a refusal', async () => {
    expect(await written(22)).toBe(null);
    return (await agent.said()).includes('tls: bad certificate') ? true : null;
  });
});

test('an agent whose access was revoked gets no new certificate', async () => {
  const token = (await issueTokens(place, shop)).application.secret;
  await endTokens(place, 'shop');
  await using agent = await startAgent(23, token);
  await pollUntil('a refusal', async () => ((await agent.said()).includes('ACL not found') ? true : null));
  expect(await certificateOf(addressOf(23))).toBe(null);
});
