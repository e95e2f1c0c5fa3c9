import { consul } from '@moult/consul-probe/service';
import {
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
import { putByGuide } from './testing/guide-client.js';

const { v3 } = scripts.consul;

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(consul, Math.floor(Math.random() * 1_000));
  const subnet = await createBuildSubnet(lab.clients.ec2);
  const build = ['build', 'images/consul/v3', '--source', 'debian', '--subnet', subnet];
  for (const command of [
    [imageBuilder, ...build],
    [v3, 'create', '--clients', 'group'],
  ] as const) {
    const end = await lab.type(command);
    if (end.code !== 0) throw new Error(end.said);
  }
}, 1_500_000);

afterAll(() => lab[Symbol.asyncDispose]());

test('servers of a new cluster use TLS for RPC from the start, and nothing is left to do for it', async () => {
  const status = await lab.type([v3, 'status', '--json']);
  expect(JSON.parse(status.data)).toMatchObject({ cluster: { warnings: [] } });
  const begun = await lab.type([v3, 'renew-certificates', '--rpc-tls']);
  expect(begun.said).toContain(phrases.nothingToDo);
  const back = await lab.type([v3, 'rollback']);
  expect(back.code, back.said).toBe(4);
  expectReasons(back, ['image-lacks-tokens']);
}, 120_000);

/** Adds an HTTPS port to the agent's configuration, so that its certificate can be inspected. */
const showing = (files: Issued['files'], more: object = {}): Issued['files'] => {
  const told = JSON.parse(files['agent.json'] ?? '') as object;
  return { ...files, 'agent.json': JSON.stringify({ ...told, ports: { https: 8501 }, ...more }) };
};

const shown = 'openssl s_client -connect 127.0.0.1:8501 </dev/null 2>/dev/null | openssl x509 -noout';

test('an agent needs only a token: servers issue it 72-hour certificates until its access is revoked', async () => {
  const end = await lab.type([v3, 'access', 'issue', 'shop', '--json']);
  expect(end.code, end.said).toBe(0);
  const issued = JSON.parse(end.data) as Issued;
  const { files } = issued;
  expect(Object.keys(files)).toEqual(['ca.pem', 'token', 'agent.json']);
  expect(await applicationWith(lab, issued).put('shop/api')).toBe('written');
  expect(await putByGuide(lab, issued, 'shop/library')).toBe('paid');
  await expect(putByGuide(lab, issued, 'till/library')).rejects.toMatchObject({ statusCode: 403 });

  await using machine = await ClientMachine.launch(lab, 'shop', 'clients');
  await startAgent(machine, showing(files));
  await agentSays(machine, 'shop/agent', 'Success!');
  // The agent's certificate must come from the CA for agents, whose name constraints prevent it from issuing a server's name.
  expect(await machine.root(`${shown} -issuer`)).toContain('moult consul agents');
  expect(await machine.root(`${shown} -checkend ${String(71 * 3_600)}`)).toContain('will not expire');
  expect(await machine.root(`${shown} -checkend ${String(72 * 3_600)} || :`)).toContain('will expire');

  await startAgent(machine, showing(files, { auto_encrypt: { tls: true, dns_san: ['server.dev.consul'] } }));
  await agentSays(machine, 'shop/server', 'Unexpected response code: 500');
  const { ca_file, verify_outgoing, verify_server_hostname, auto_encrypt, ...plain } = JSON.parse(
    files['agent.json'] ?? '',
  ) as Record<string, unknown>;
  expect([ca_file, verify_outgoing, verify_server_hostname, auto_encrypt]).not.toContain(undefined);
  await startAgent(machine, { ...files, 'agent.json': JSON.stringify(plain) });
  await agentSays(machine, 'shop/plain', 'Unexpected response code: 500');

  expect((await lab.type([v3, 'access', 'end', 'shop'])).code).toBe(0);
  await startAgent(machine, files);
  await machine.says('journalctl -u agent.service -o cat --no-pager -n 20', 'ACL not found');
  await agentSays(machine, 'shop/ended', 'connection refused');
}, 400_000);
