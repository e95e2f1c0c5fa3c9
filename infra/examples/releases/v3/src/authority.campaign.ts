import { consul } from '@moult/consul-probe/service';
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
import { agentSays, reloadAgent, startAgent } from './testing/application-agent.js';

const { v3 } = scripts.consul;
const replace = [v3, 'renew-certificates', '--authority'] as const;

let lab: Laboratory;
let machine: ClientMachine;
/** The credentials issued to two applications before the CA rotation. One application uses the HTTP API, and the other runs a Consul agent. */
let before: { readonly shop: Issued; readonly orders: Issued };

async function issue(name: string): Promise<Issued> {
  const end = await lab.type([v3, 'access', 'issue', name, '--json']);
  expect(end.code, end.said).toBe(0);
  return JSON.parse(end.data) as Issued;
}

/** Runs a command while an application writes to any server that accepts it. */
async function whileWriting(
  shop: Application,
  args: Parameters<Laboratory['type']>,
): ReturnType<Laboratory['type']> {
  const has = shop.acknowledged.length;
  shop.begin(`shop/${String(Date.now())}/`);
  const end = await lab.type(...args);
  await shop.stop();
  process.stdout.write(`${String(shop.acknowledged.length - has)} writes of the application\n`);
  expect(shop.acknowledged.length - has).toBeGreaterThan(50);
  expect([...shop.refusals]).toEqual([]);
  return end;
}

/** Writes directly to every Consul server with an application's issued credentials. */
async function everyServerTakes(issued: Issued): Promise<void> {
  const shop = applicationWith(lab, issued);
  for (const { name } of (await lab.describe()).nodes)
    expect(await shop.put(`shop/${name}`, name), name).toBe('written');
}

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
  before = { shop: await issue('shop'), orders: await issue('orders') };
  machine = await ClientMachine.launch(lab, 'orders', 'clients');
  await startAgent(machine, before.orders.files);
  await agentSays(machine, 'orders/before', 'Success!');
}, 1_500_000);

afterAll(async () => {
  await machine[Symbol.asyncDispose]();
  await lab[Symbol.asyncDispose]();
});

test('servers first trust both CAs, and the rotation waits until applications have new files', async () => {
  const end = await whileWriting(applicationWith(lab, before.shop), [replace]);
  expect(end.code, end.said).toBe(4);
  expect(end.said).toContain(phrases.serversTrustBoth);
  expectReasons(end, ['applications-not-ready']);
  expect(end.said).toContain('orders, shop');
  expect(end.said).toMatch(/^next: .+ access issue orders$/m);
  const status = await lab.type([v3, 'status']);
  expect(status.said).toContain(phrases.issuesFromNewAuthority);
  expect(status.said).toMatch(/ renew-certificates --authority$/m);
  await everyServerTakes(before.shop);
  await agentSays(machine, 'orders/both', 'Success!');
}, 1_200_000);

test('the rotation then continues, even if it is killed, while both applications write with their new files', async () => {
  const issued = { shop: await issue('shop'), orders: await issue('orders') };
  await reloadAgent(machine, issued.orders.files);
  await agentSays(machine, 'orders/issued', 'Success!');
  const killedAt = new RegExp(`secrets: ${phrases.serversHaveNewCertificates}`);
  await lab.type(replace, { killedAt });
  const end = await whileWriting(applicationWith(lab, issued.shop), [replace]);
  expect(end.code, end.said).toBe(0);
  expect(end.said).toContain(phrases.oldAuthorityStillTrusted);
  await everyServerTakes(issued.shop);
  await agentSays(machine, 'orders/after', 'Success!');
  const status = await lab.type([v3, 'status']);
  expect(status.said).not.toContain(phrases.renewalUnfinished);
}, 1_800_000);

test('the old files are refused, and new ones trust only the new CA', async () => {
  await expect(everyServerTakes(before.shop)).rejects.toThrow(/certificate/);
  await startAgent(machine, before.orders.files);
  await machine.says('journalctl -u agent.service -o cat --no-pager -n 20', 'unknown authority');
  const anew = await issue('shop');
  expect(anew.files['ca.pem']?.match(/BEGIN CERTIFICATE/g)).toHaveLength(1);
  await everyServerTakes(anew);
}, 300_000);
