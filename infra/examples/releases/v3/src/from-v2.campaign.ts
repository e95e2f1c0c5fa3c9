import { CreateTagsCommand } from '@aws-sdk/client-ec2';
import { consul } from '@moult/consul-probe/service';
import { connectToConsul } from '@moult/consul-probe/internal';
import {
  type Application,
  createBuildSubnet,
  expectReason,
  expectReasons,
  imageBuilder,
  Laboratory,
  phrases,
  scripts,
  type CommandEnd,
} from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { applicationWith, type Issued } from './testing/application.js';

const { v2, v3 } = scripts.consul;

let lab: Laboratory;
let shop: Application;
let subnet: string;

beforeAll(async () => {
  lab = await Laboratory.open(consul, Math.floor(Math.random() * 1_000));
  subnet = await createBuildSubnet(lab.clients.ec2);
  for (const command of [
    [imageBuilder, 'build', 'images/consul/v3', '--source', 'debian', '--subnet', subnet],
    [v2, 'create'],
  ] as const) {
    const end = await lab.type(command);
    if (end.code !== 0) throw new Error(end.said);
  }
}, 900_000);

afterAll(async () => {
  try {
    await shop.stop();
  } finally {
    await lab[Symbol.asyncDispose]();
  }
});

/** An image as `list` shows it. */
interface Listed {
  readonly imageId: string;
  readonly version: string;
  readonly sources: string;
}

/** The newest image of Consul with this version. */
async function newest(of: string): Promise<Listed> {
  const listed = JSON.parse((await lab.type([imageBuilder, 'list', 'consul'])).data) as readonly Listed[];
  const found = listed.find(({ version }) => version === of);
  if (found === undefined) throw new Error(`there is no image ${of}`);
  return found;
}

/** Runs the upgrade with Nx-style hints, while the newest v3 image is tagged with this Consul version. */
async function upgradeTo(version: string): Promise<CommandEnd> {
  const { imageId, sources } = await newest('v3');
  const tag = (Value: string) =>
    lab.clients.ec2.send(
      new CreateTagsCommand({ Resources: [imageId], Tags: [{ Key: 'moult:sources', Value }] }),
    );
  await tag(sources.replace(/:[\d.]+:/, `:${version}:`));
  try {
    return await lab.type([v3, 'upgrade'], { env: { MOULT_NX: '1' } });
  } finally {
    await tag(sources);
  }
}

test('if v3’s Consul is too many versions ahead, the refusal names the command that starts from v2’s version', async () => {
  const refused = await upgradeTo('2.1.0');
  expect(refused.code, refused.said).toBe(4);
  expectReason(refused, 'version-path');
  const [, next = ''] = /^next: (.+)$/m.exec(refused.said) ?? [];
  const [, has = ''] = /:([\d.]+):/.exec((await newest('v2')).sources) ?? [];
  expect(next).toBe(`npx nx run consul-image-v3:build -- --service-version ${has}`);
  const built = await lab.paste(`${next} --subnet ${subnet}`);
  expect(built.code, built.said).toBe(0);
  expect((await newest('v3')).sources).toContain(`:${has}:`);
  const end = await lab.type([v3, 'upgrade']);
  expect(end.code, end.said).toBe(0);
}, 1_200_000);

test('a cluster from v2 requires no token, and accepts any network client with a certificate', async () => {
  const end = await lab.type([v3, 'access', 'issue', 'shop', '--json', '--yes']);
  expect(end.code, end.said).toBe(0);
  const issued = JSON.parse(end.data) as Issued;
  shop = applicationWith(lab, issued);
  expect(await shop.put('shop/a')).toBe('written');
  const stranger = applicationWith(lab, { ...issued, files: { 'ca.pem': issued.files['ca.pem'] ?? '' } });
  await expect(stranger.put('shop/a')).rejects.toThrow();
}, 120_000);

test('a rollback to v2 is refused until TLS for RPC is disabled again', async () => {
  const killed = await lab.type([v3, 'renew-certificates', '--rpc-tls'], {
    killedAt: new RegExp(`secrets: ${phrases.rpcTlsStage}`),
  });
  expect(killed.said).toContain(phrases.rpcTlsPlan);
  const back = await lab.type([v3, 'rollback']);
  expect(back.code, back.said).toBe(4);
  expectReasons(back, ['image-lacks-rpc-tls']);
  expect(back.said).toContain('infra-v2');
  const undone = await lab.type([v3, 'renew-certificates', '--undo']);
  expect(undone.code, undone.said).toBe(0);
  expect(await lab.root('consul-1', 'cat /run/consul/secrets/rpc-tls')).toBe('accept');
  expect(await shop.put('shop/undone')).toBe('written');
}, 1_200_000);

test('enabling ACLs is refused on a Consul that would reject all requests meanwhile, and the cluster rolls back to v2', async () => {
  shop.begin('shop/');
  // Enabling ACLs needs Consul 1.15 or later, and Debian's package is older.
  const enable = await lab.type([v3, 'access', 'enable', '--yes']);
  expect(enable.code, enable.said).toBe(4);
  expectReasons(enable, ['access-refused']);
  expect(enable.said).toContain('1.15');
  // Stop the application, because only the v3 image exposes the API to it.
  await shop.stop();
  expect(shop.acknowledged.length).toBeGreaterThan(5);
  expect([...shop.refusals]).toEqual([]);
  const back = await lab.type([v3, 'rollback']);
  expect(back.code, back.said).toBe(0);
  await using opened = await lab.openForObservation();
  const member = await connectToConsul(opened.reach, 'consul-1');
  expect(await member.raftPeers('own')).toHaveLength(3);
  expect((await member.readPrefix('shop/', 'stale')).entries.length).toBeGreaterThan(5);
}, 1_200_000);
