import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import {
  askPostgres,
  createBuildSubnet,
  imageStore,
  Laboratory,
  findPostgresPrimary,
  takeBlock,
} from '@moult/laboratory';
import { postgres } from '@moult/postgres-probe/service';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';

/** An unavailable mirror, so that every host builds from Debian's and conda-forge's packages. */
const mirror = createServer((_, response) => response.writeHead(503).end());
beforeAll(() => once(mirror.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => void mirror.close());

function buildVariables(): Record<string, string> {
  const url = `http://127.0.0.1:${String((mirror.address() as AddressInfo).port)}`;
  const trust = Object.entries(process.env).filter(([name]) => /^SSL_CERT_|_CA_BUNDLE$/.test(name));
  return {
    ...Object.fromEntries(trust.map(([name, value = '']) => [name, value])),
    ...terraformVariables(),
    MOULT_POSTGRES_MIRROR: url,
    MOULT_DEBIAN_SNAPSHOT: url,
  };
}

function writeDefinition(team: TeamFolder, service: object, dev: object): Promise<void> {
  const definition = {
    name: 'postgres',
    service: { name: 'postgres', extensions: ['pgvector'], ...service },
    volume: { sizeGiB: 2 },
    rollout: { bakeMs: 10_000, canaryBakeMs: 10_000 },
    environments: { dev },
  };
  return team.write(
    'moult.config.ts',
    `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(definition)});\n`,
  );
}

/** The rows of `read-vectors.sql` on three members: the version, the sum of all vectors, and a nearest neighbour from the index. */
const expectedRows = (version: string): string[] =>
  Array<string>(3).fill(`${version}|[500500,3003,1000]|500`);

test.each([
  ['17.9', '17.10', {}],
  ['17.10', '18.6', { upgradeFrom: 17 }],
])(
  'a rehearsal from %s to %s keeps the data of pgvector',
  async (from, to, keys) => {
    await using team = await TeamFolder.installPacked();
    team.variables = { ...buildVariables(), MOULT_HOME: dirname(imageStore) };
    const command = ['sh', join(import.meta.dirname, 'vector-hook.sh'), team.path];
    const dev = { checks: { hooks: [{ name: 'vectors', on: ['before-node', 'run-end'], command }] } };
    await writeDefinition(team, { version: from }, dev);
    const commit =
      'git init -q && git add moult.config.ts && git -c user.name=a -c user.email=a@example.com commit -qm a';
    expect(await team.run('sh', '-c', commit)).toEqual({ code: 0, said: '' });
    await writeDefinition(team, { version: to, ...keys }, dev);
    const said = await team.moult('rehearse dev --from HEAD --hooks');
    process.stdout.write(said);
    expect(said).toContain('PASSED');
    const readRows = async (name: string) =>
      (await readFile(join(team.path, name), 'utf8')).trim().split('\n');
    expect([await readRows('before'), await readRows('after')]).toEqual([
      expectedRows(from),
      expectedRows(to),
    ]);
  },
  1_800_000,
);

test("Debian's pgvector runs on 17.12, and a major upgrade that cannot succeed is refused before any change", async () => {
  await using team = await TeamFolder.withCheckout();
  await using lab = await Laboratory.open(postgres, 3, [], { imageStore });
  team.variables = { ...lab.env('dev'), ...buildVariables(), MOULT_HOME: '' };
  const dev = { network: { cidr: `10.${String(await takeBlock(64, 26))}.0.0/16` } };
  const build = `build --subnet ${await createBuildSubnet(lab.clients.ec2)}`;
  await writeDefinition(team, { version: '17.12' }, dev);
  await team.moult(build);
  expect(await readFile(join(team.path, 'moult.lock.json'), 'utf8')).toContain('pgvector=debian:0.8.0');
  await team.moult('apply dev --yes');
  const runFile = async (node: string, name: string) =>
    askPostgres(lab, node, await readFile(join(import.meta.dirname, name), 'utf8'));
  await runFile(await findPostgresPrimary(lab), 'vectors.sql');
  const { nodes } = await lab.describe();
  // Standbys apply a commit shortly after they acknowledge it.
  await expect
    .poll(() => Promise.all(nodes.map(({ name }) => runFile(name, 'read-vectors.sql'))), { timeout: 30_000 })
    .toEqual(expectedRows('17.12'));

  await writeDefinition(team, { version: '18.6', upgradeFrom: 17 }, dev);
  await team.moult(build);
  const changes = lab.changes();
  expect(await team.moult('apply dev --yes', 4)).toContain('newest release of 18');
  expect(lab.changes()).toEqual(changes);
}, 1_800_000);

test('a cluster has two major upgrades, which need service.upgradeFrom', async () => {
  await using team = await TeamFolder.withCheckout();
  await using lab = await Laboratory.open(postgres, 3, [], { imageStore });
  team.variables = { ...lab.env('dev'), ...buildVariables(), MOULT_HOME: '' };
  const dev = { network: { cidr: `10.${String(await takeBlock(64, 26))}.0.0/16` } };
  const subnet = await createBuildSubnet(lab.clients.ec2);
  const build = async (service: object): Promise<void> => {
    await writeDefinition(team, service, dev);
    await team.moult(`build --subnet ${subnet}`);
  };
  // Only the publisher has pgvector for 15.
  await build({ version: '15.18', extensions: undefined });
  await team.moult('apply dev --yes');
  await askPostgres(lab, await findPostgresPrimary(lab), "create table words as select 'kept' as word");

  await build({ version: '17.10' });
  const changes = lab.changes();
  expect(await team.moult('apply dev --yes', 4)).toContain('service.upgradeFrom: 15');
  expect(lab.changes()).toEqual(changes);

  for (const service of [
    { version: '17.10', upgradeFrom: 15, extensions: undefined },
    { version: '18.6', upgradeFrom: 17 },
  ]) {
    await build(service);
    process.stdout.write(await team.moult('apply dev --yes'));
  }
  for (const { name } of (await lab.describe()).nodes) {
    expect(await askPostgres(lab, name, "select current_setting('server_version'), word from words")).toBe(
      '18.6|kept',
    );
    expect(await lab.root(name, 'cd /var/lib/moult/data/postgres && echo [0-9]*')).toBe('17 18');
  }
}, 2_400_000);
