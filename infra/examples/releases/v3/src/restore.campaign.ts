import { consul } from '@moult/consul-probe/service';
import {
  createBuildSubnet,
  expectReason,
  imageBuilder,
  imageStore,
  Laboratory,
  phrases,
  scripts,
} from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { applicationWith, type Issued } from './testing/application.js';

const { v3 } = scripts.consul;

const values = new Map(Array.from({ length: 20 }, (_, at) => [`moult/kept/${String(at)}`, String(at)]));

test('a killed restore brings a destroyed Consul cluster back, with its keys and tokens', async () => {
  await using lab = await Laboratory.open(consul, 1, [], { imageStore });
  const run = async (...args: [string, ...string[]]): Promise<string> => {
    const { code, said, data } = await lab.type(args);
    process.stdout.write(`$ ${args.join(' ')}\n${said}\n`);
    expect(code, said).toBe(0);
    return data;
  };
  const issue = async (name: string) =>
    JSON.parse(await run(v3, 'access', 'issue', name, '--json')) as Issued;
  const subnet = await createBuildSubnet(lab.clients.ec2);
  await run(imageBuilder, 'build', 'images/consul/v3', '--source', 'debian', '--subnet', subnet);
  await run(v3, 'create');
  const shop = await issue('shop');
  const oldManagement = (await lab.secrets().read(['first-token'])).get('first-token') ?? '';
  {
    await using opened = await lab.openForObservation();
    await clusterValues(consul, opened.reach).write(values);
  }
  await run(v3, 'backup');
  await run(v3, 'destroy', '--delete-data', '--yes');

  const killed = await lab.type([v3, 'restore', '--yes'], {
    killedAt: new RegExp(phrases.backupLoaded),
  });
  expect(killed.code, killed.said).toBeNull();
  expectReason(await lab.type([v3, 'create']), 'restore-unfinished');
  await run(v3, 'restore', '--yes');
  await using opened = await lab.openForObservation();
  expect(await clusterValues(consul, opened.reach).missing(values)).toEqual([]);
  expect(JSON.parse(await run(v3, 'status', '--json'))).toMatchObject({ cluster: { warnings: [] } });

  // After the restore, an application's old token is still valid. It needs only the new cluster's CA certificate.
  const till = await issue('till');
  const withToken = (token: string) => applicationWith(lab, { ...till, files: { ...till.files, token } });
  expect(await applicationWith(lab, till).put('till/a')).toBe('written');
  expect(await withToken(shop.files['token'] ?? '').put('shop/a')).toBe('written');
  expect(await withToken(oldManagement).put('shop/a')).toContain('ACL not found');
  await run(v3, 'plan');
}, 1_800_000);
