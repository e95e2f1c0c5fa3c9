import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { imageStore, Laboratory } from '@moult/laboratory';
import { execa } from 'execa';
import { MongoClient } from 'mongodb';
import { expect, test } from 'vitest';
import { CassandraApplication } from './cassandra-application.js';
import { loadService } from './load-service.js';
import { defineSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

/** An application's name, the folder with its issued files, and the address of one member. */
interface Application {
  readonly name: string;
  readonly folder: string;
  readonly address: string;
}

function useEtcd({ name, folder, address }: Application) {
  const tls = ['--cacert=ca.pem', '--cert=cert.pem', '--key=key.pem'];
  return execa('etcdctl', [`--endpoints=https://${address}:2379`, ...tls, 'put', `${name}/key`, 'value'], {
    cwd: folder,
  });
}

async function useMongodb({ folder }: Application) {
  const uri = (await readFile(join(folder, 'uri'), 'utf8')).trim();
  const client = new MongoClient(uri, { tlsCAFile: join(folder, 'ca.pem') });
  await client
    .db()
    .collection('orders')
    .insertOne({})
    .finally(() => client.close());
}

function useCassandra({ folder, address }: Application) {
  return new CassandraApplication(folder, [address]).execute('SELECT key FROM system.local');
}

test.each([
  // etcd's logins are certificates, so a restore creates the users that the backup lacks.
  ['etcd', useEtcd, /permission denied/, ['orders', 'shipping']],
  ['mongodb', useMongodb, /Authentication failed/, ['orders']],
  ['cassandra', useCassandra, /password are incorrect/, ['orders']],
])(
  'after a restore of %s, a client is refused with a revoked login, and accepted with a kept one',
  async (service, use, refusal, kept) => {
    await using team = await TeamFolder.withCheckout();
    await using lab = await Laboratory.open(await loadService(service), 3, [], { imageStore });
    await defineSmallCluster(team, lab, service);
    await team.edit('"volume":', '"clients":["10.0.0.0/8"],"volume":');
    await team.moult('apply dev --yes');
    const address = (await lab.describe()).nodes[0]?.serviceAddress ?? '';
    const logIn = (name: string) => use({ name, folder: join(team.path, name), address });
    for (const name of ['billing', 'orders']) await team.moult(`access dev issue ${name} --out ${name}`);
    await logIn('billing');

    await team.moult('backup dev');
    await team.moult('access dev end billing');
    await team.moult('access dev issue shipping --out shipping');
    const said = await team.moult('restore dev --yes');
    expect(/Issue it again: .* issue shipping/.test(said)).toBe(!kept.includes('shipping'));

    for (const name of kept) await logIn(name);
    await expect(logIn('billing')).rejects.toThrow(refusal);
    const listed = await team.moult('access dev list');
    expect(listed.match(/^(billing|orders|shipping)\b/gm)).toEqual(kept);
  },
  1_200_000,
);
