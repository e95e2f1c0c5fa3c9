import { consul } from '@moult/consul-probe/service';
import { connectToConsul } from '@moult/consul-probe/internal';
import {
  type Application,
  createBuildSubnet,
  ClientMachine,
  expectReasons,
  imageBuilder,
  Laboratory,
  phrases,
  scripts,
} from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { applicationWith, type Issued } from './testing/application.js';
import { agentSays, startAgent } from './testing/application-agent.js';

const { v2, v3 } = scripts.consul;

let lab: Laboratory;
let shop: Application;
let issued: Issued;
let machine: ClientMachine;

beforeAll(async () => {
  lab = await Laboratory.open(consul, Math.floor(Math.random() * 1_000));
  // Use Debian's package, because tests do not download from HashiCorp.
  const subnet = await createBuildSubnet(lab.clients.ec2);
  const baked = await lab.type([
    imageBuilder,
    ...['build', 'images/consul/v3', '--source', 'debian', '--subnet', subnet],
  ]);
  if (baked.code !== 0) throw new Error(baked.said);
  // Simulates an older cluster, whose servers enable TLS for RPC in stages.
  await lab.secrets().ensure('rpc-tls', () => 'accept');
}, 900_000);

afterAll(async () => {
  try {
    await shop.stop();
  } finally {
    await lab[Symbol.asyncDispose]();
  }
});

test('create ends with ACLs enforced, and with tokens for the agents and for Moult', async () => {
  const end = await lab.type([v3, 'create', '--clients', 'group']);
  expect(end.said).toContain(phrases.valueVerified);
  expect(end.code, end.said).toBe(0);
  expect(await lab.root('consul-1', 'consul kv get moult/created 2>&1 || :')).toContain('403');
  const status = await lab.type([v3, 'status', '--json']);
  // `status` warns about `verify_server_hostname`, because the servers still use RPC without TLS.
  const warnings = [expect.stringContaining('verify_server_hostname') as string];
  expect(JSON.parse(status.data)).toMatchObject({ cluster: { warnings } });
  // Check that the servers' agent token works. While it is missing or lacks permissions, Consul logs an ACL error every few seconds.
  const complaints =
    'journalctl -u consul -o cat --since=-15s | grep -E "ACL not found|blocked by ACLs" || :';
  expect(await lab.root('consul-1', `sleep 16; ${complaints}`)).toBe('');
}, 600_000);

test('a gossip key that is missing from SSM is restored from the servers', async () => {
  const key = await lab.root('consul-1', 'cat /run/consul/secrets/gossip-key');
  await lab.secrets().delete(['gossip-key']);
  const end = await lab.type([v3, 'create', '--clients', 'group']);
  expect(end.code, end.said).toBe(0);
  expect(end.said).toContain(phrases.secretRestored);
  expect((await lab.secrets().read(['gossip-key'])).get('gossip-key')).toBe(key);
}, 300_000);

test('an application writes below its prefix and nowhere else, by TLS', async () => {
  const end = await lab.type([v3, 'access', 'issue', 'shop', '--json']);
  expect(end.code, end.said).toBe(0);
  issued = JSON.parse(end.data) as Issued;
  shop = applicationWith(lab, issued);
  expect(await shop.put('shop/a')).toBe('written');
  expect(await shop.put('other/a')).toContain('403');
}, 120_000);

test('its agent joins and writes with the issued files, and an instance in another security group cannot connect', async () => {
  machine = await ClientMachine.launch(lab, 'shop', 'clients');
  await startAgent(machine, issued.files);
  await agentSays(machine, 'shop/agent', 'Success!');
  const addresses = (await lab.describe()).nodes.map(({ serviceAddress }) => serviceAddress);
  // The application's agent resolves Consul's DNS names with its own token. A server resolves none, because before Consul 1.17 it has no
  // token for DNS.
  const resolving = 'getent ahostsv4 consul.service.consul || :';
  for (const address of addresses) await machine.says(resolving, address);
  expect(await lab.root('consul-1', resolving)).toBe('');
  await using stranger = await ClientMachine.launch(lab, 'stranger', 'own');
  for (const address of addresses)
    for (const port of [8300, 8301, 8501, 8503]) {
      const reached = [machine, stranger].map((one) => one.reaches(address, port));
      expect(await Promise.all(reached), `${address}:${String(port)}`).toEqual(['open', 'shut']);
    }
  for (const address of addresses) {
    const certificates = '-CAfile ca.pem -cert cert.pem -key key.pem';
    const grpc = `openssl s_client -connect ${address}:8503 ${certificates} -verify_ip ${address} -verify_return_error`;
    const said = await machine.root(`cd /etc/consul.d; ${grpc} </dev/null 2>&1 || :`);
    expect(said).toContain('Verification: OK');
  }
}, 300_000);

/** The serial number of a server's certificate. */
const certificate = (node: string): Promise<string> =>
  lab.root(node, `openssl x509 -in /run/consul/secrets/https-${node} -noout -serial`);

/** The cluster's own tokens: Moult's, the read-only one, and the initial management token. */
async function ownTokens(): Promise<readonly string[]> {
  await using opened = await lab.openForObservation();
  return [...((await opened.reach.operatorOnly?.())?.values() ?? [])];
}

test('the application keeps writing while tokens and certificates are rotated and every node is replaced', async () => {
  const old = await ownTokens();
  expect(old).toHaveLength(3);
  const shown = await certificate('consul-1');
  shop.begin('shop/own/');
  expectReasons(await lab.type([v3, 'renew-certificates']), ['applications-not-ready']);
  const renewed = await lab.type([v3, 'renew-certificates', '--applications-ready']);
  expect(renewed.code, renewed.said).toBe(0);
  expect(await certificate('consul-1')).not.toBe(shown);
  await shop.stop();
  const asks = (token: string): Promise<string> =>
    lab.root('consul-1', `CONSUL_HTTP_TOKEN=${token} consul acl token read -self 2>&1 || :`);
  for (const token of old) expect(await asks(token)).toContain('ACL not found');
  for (const token of await ownTokens()) expect(await asks(token)).toContain('AccessorID');
  process.stdout.write(`${String(shop.acknowledged.length)} writes of the application\n`);
  expect(shop.acknowledged.length).toBeGreaterThan(50);
  expect([...shop.refusals]).toEqual([]);
  {
    await using opened = await lab.openForObservation();
    const token = JSON.stringify(await lab.object('terraform/dev/consul'));
    // Terraform's state has no secret of the cluster.
    for (const value of (await opened.reach.operatorOnly?.())?.values() ?? [])
      expect(token).not.toContain(value);
    const member = await connectToConsul(opened.reach, 'consul-1');
    // Moult's own token cannot read the application's keys.
    expect((await member.readPrefix('shop/', 'stale')).entries).toEqual([]);
  }
}, 1_800_000);

test('TLS for RPC is not enabled while an agent has no certificate', async () => {
  const { 'agent.json': told = '' } = issued.files;
  const gossip = await lab.root('consul-1', 'cat /run/consul/secrets/gossip-key');
  const agent = { ...(JSON.parse(told) as object), encrypt: gossip, node_name: 'orders-1' };
  await startAgent(machine, { ...issued.files, 'agent.json': JSON.stringify(agent) });
  await machine.says('consul members 2>&1 || :', 'consul-3');
  const refused = await lab.type([v3, 'renew-certificates', '--rpc-tls']);
  expect(refused.code, refused.said).toBe(4);
  expectReasons(refused, ['agent-without-certificate']);
  expect(refused.said).toMatch(/: orders-1\./);
  await machine.root('systemctl stop agent.service');
  await startAgent(machine, {
    ...issued.files,
    'agent.json': JSON.stringify({ ...agent, node_name: 'shop' }),
  });
  await agentSays(machine, 'shop/back', 'Success!');
}, 300_000);

test('TLS for RPC is enabled, even if the command is killed, and the agent keeps working', async () => {
  const killed = await lab.type([v3, 'renew-certificates', '--rpc-tls'], {
    killedAt: new RegExp(`secrets: ${phrases.rpcTlsStage}`),
  });
  expect(killed.said).toContain(phrases.rpcTlsPlan);
  await agentSays(machine, 'shop/between', 'Success!');
  const end = await lab.type([v3, 'renew-certificates', '--rpc-tls']);
  expect(end.code, end.said).toBe(0);
  await agentSays(machine, 'shop/after', 'Success!');
  const status = await lab.type([v3, 'status', '--json']);
  expect(status.data).not.toContain('verify_server_hostname');
  // An agent without TLS is refused, even with a valid token and the gossip key.
  const { ca_file, cert_file, key_file, verify_outgoing, ...plain } = JSON.parse(
    issued.files['agent.json'] ?? '',
  ) as Record<string, unknown>;
  expect([ca_file, cert_file, key_file, verify_outgoing]).not.toContain(undefined);
  const gossip = await lab.root('consul-1', 'cat /run/consul/secrets/gossip-key');
  const files = (agent: object): Issued['files'] => ({
    ...issued.files,
    'agent.json': JSON.stringify({ ...agent, encrypt: gossip }),
  });
  await startAgent(machine, files(plain));
  await agentSays(machine, 'shop/plain', 'Unexpected response code: 500');
  const anew = await lab.type([v3, 'access', 'issue', 'shop', '--json']);
  issued = JSON.parse(anew.data) as Issued;
  expect(issued.files['agent.json']).toContain('"verify_server_hostname": true');
  await startAgent(machine, issued.files);
  await agentSays(machine, 'shop/anew', 'Success!');
  const again = await lab.type([v3, 'renew-certificates', '--rpc-tls']);
  expect(again.said).toContain(phrases.nothingToDo);
  await machine[Symbol.asyncDispose]();
}, 1_800_000);

test('its token is refused once its access is revoked', async () => {
  expect((await lab.type([v3, 'access', 'end', 'shop'])).code).toBe(0);
  expect(await shop.put('shop/a')).toContain('403');
}, 120_000);

test('a rollback to an image without ACL support is refused, and destroy leaves no secret', async () => {
  for (const command of [
    [v3, 'rollback'],
    [v2, 'upgrade'],
  ] as const) {
    const back = await lab.type(command);
    expect(back.code, back.said).toBe(4);
    expectReasons(back, ['image-lacks-tokens']);
  }
  expect((await lab.type([v3, 'destroy', '--yes', '--delete-data'])).code).toBe(0);
  const left = await lab.type([v3, 'destroy', '--yes', '--delete-data']);
  expect(left.said).toContain(`${phrases.nothingToDestroy} dev`);
}, 300_000);
