import { ClusterSecrets } from '@moult/aws/internal';
import { consulService } from '@moult/cli';
import { Laboratory, phrases, scripts } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';

const { v2 } = scripts.consul;
const nodes = ['consul-1', 'consul-2', 'consul-3'];

let lab: Laboratory;
let secrets: ClusterSecrets;

beforeAll(async () => {
  lab = await Laboratory.open(consulService, Math.floor(Math.random() * 1_000));
  secrets = new ClusterSecrets(lab.clients.ssm, { environment: 'dev', cluster: 'consul' });
  const created = await lab.type([v2, 'create']);
  if (created.code !== 0) throw new Error(created.said);
}, 600_000);

afterAll(() => lab[Symbol.asyncDispose]());

const storedKey = async (): Promise<string> =>
  (await secrets.read(['gossip-key'])).get('gossip-key') ?? 'absent';

/** The keys in a server's LAN and WAN keyrings, from Consul's API. */
async function keysOn(node: string): Promise<readonly string[]> {
  const said = await lab.root(node, 'curl -sf http://127.0.0.1:8500/v1/operator/keyring');
  const rings = JSON.parse(said) as { readonly Keys: Readonly<Record<string, number>> }[];
  expect(rings.length).toBeGreaterThan(0);
  return [...new Set(rings.flatMap(({ Keys }) => Object.keys(Keys)))];
}

test('a gossip key rotation that is killed resumes, and no instance is replaced', async () => {
  const [old, machines] = [await storedKey(), await lab.instances()];
  const killed = await lab.type([v2, 'renew-certificates'], {
    killedAt: new RegExp(phrases.bothGossipKeys),
  });
  expect(killed.code).toBeNull();
  const status = await lab.type([v2, 'status']);
  expect(status.said).toContain(phrases.renewalUnfinished);
  const end = await lab.type([v2, 'renew-certificates']);
  expect(end.code, end.said).toBe(0);
  const key = await storedKey();
  expect(Buffer.from(key, 'base64')).toHaveLength(32);
  expect(key).not.toBe(old);
  for (const node of nodes) expect(await keysOn(node)).toEqual([key]);
  expect(await secrets.list()).toEqual(['gossip-key']);
  expect(await lab.instances()).toEqual(machines);
  for (const { said } of lab.ends) for (const one of [old, key]) expect(said).not.toContain(one);
}, 600_000);

test('new instances read a manually stored key, one after the other, and join with it', async () => {
  const before = await lab.instances();
  const end = await lab.type([v2, 'renew-certificates', '--reread']);
  expect(end.code, end.said).toBe(0);
  expect((await lab.instances()).filter((id) => before.includes(id))).toEqual([]);
  const upgraded = await lab.type([v2, 'upgrade']);
  expect(upgraded.said).toContain(phrases.nothingToDo);
  expect(upgraded.code, upgraded.said).toBe(0);
}, 900_000);
