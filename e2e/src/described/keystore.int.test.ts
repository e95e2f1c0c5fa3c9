import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expectReason } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { DescribedCluster, readExample } from './described-cluster.js';

// The timeout of each test (ms). The tests in this file depend on each other, and run in order.
const stepMs = 900_000;
const file = 'keystore.moult.yaml';

/** Adds a secret, and a step for new clusters whose first attempt fails. */
const additions = `create:
  secrets: [TOKEN]
  initialize: |
    [ -e "$MOULT_CONFIG/tried" ] || { touch "$MOULT_CONFIG/tried"; exit 1; }
    etcdctl put "initialized/$(date +%s%N)" "$MOULT_NODE $(wc -c <"$MOULT_SECRETS/TOKEN")"
`;

let team: TeamFolder;
let cluster: DescribedCluster;
let description: string;

beforeAll(async () => {
  team = await TeamFolder.installPacked();
  description = (await readExample('keystore')).replace(/^create:\n/m, additions);
  await team.write(file, description);
  const path = join(team.path, file);
  cluster = await DescribedCluster.define(team, { name: 'keystore', path, version: '3.4.23' });
  return () => cluster[Symbol.asyncDispose]();
}, stepMs);
afterAll(() => team[Symbol.asyncDispose]());

async function readInitializations() {
  return (
    await cluster.lab.root('keystore-2', 'etcdctl get --prefix initialized/ --print-value-only')
  ).trim();
}

test('a failing install script is reported with its name and last output', { timeout: stepMs }, async () => {
  await team.write(file, description.replace(/ install: .*/, ' install: echo no such package; exit 7'));
  expect(await cluster.build(1)).toMatch(/create\.install .*7.*no such package/);
  await team.write(file, description);
});

test('apply creates the cluster, and initializes it once', { timeout: stepMs }, async () => {
  await cluster.build();
  const plan = await team.moult('plan dev', 2);
  expect(plan).toContain('Traffic is unencrypted');
  expect(plan).toContain('has no create.rejoin');
  expect(plan).toContain('has no create.backup');
  await team.moult('apply dev --yes');
  expect(await readInitializations()).toBe('keystore-1 32');
  await team.moult('plan dev');
  expect(await team.moult('outputs dev')).toMatch(/endpoints +(\S+:2379 ?){3}/);
  expect(await team.moult('logs dev keystore-1')).toContain('create.initialize failed with exit code 1');
  expect(await team.moult('ssh dev keystore-1 -- systemctl is-active etcd', 3)).toContain('inactive');
});

test('the verbs that the description does not enable are refused', { timeout: stepMs }, async () => {
  const instances = await cluster.lab.instances();
  expect(await team.moult('backup dev', 1)).toContain('create.backup');
  expect(await team.moult('restore dev --yes', 1)).toContain('create.backup');
  expect(await team.moult('replace dev keystore-2 --rebuild --yes', 1)).toContain('create.rejoin');
  expect(await team.moult('renew-certificates dev', 1)).toContain('create.certificates');
  await team.edit('nodes: 3', 'nodes: 5');
  expectReason({ said: await team.moult('apply dev --yes', 1) }, 'not-supported');
  await team.edit('nodes: 5', 'nodes: 3');
  expect(await cluster.lab.instances()).toEqual(instances);
});

test('an edited script needs a new image', { timeout: stepMs }, async () => {
  await team.write(file, description.replace('exec etcd', 'exec nice etcd'));
  expectReason({ said: await team.moult('plan dev', 4) }, 'image-not-found');
  await team.write(file, description);
});

test(
  'an upgrade that requires a rehearsal is refused until one has passed',
  { timeout: stepMs },
  async () => {
    await team.edit('dev: {}', 'dev: { requireRehearsal: true }');
    await team.edit("version: '3.4.23'", "version: '3.5.16'");
    // The new version needs a secret that the running cluster lacks.
    await team.write(file, description.replace('[TOKEN]', '[TOKEN, SALT]'));
    await cluster.build();
    expectReason({ said: await team.moult('apply dev --yes', 4) }, 'not-rehearsed');
    expect(await team.moult('rehearse dev')).toMatch(/3\.4\.23 → 3\.5\.16[^]*PASSED/);
    expect(await team.moult('plan dev', 2)).not.toContain('missing');
  },
);

test('apply runs the hooks, waits for approval, and resume finishes', { timeout: stepMs }, async () => {
  const hook = "{ name: 'log', on: ['after-node'], command: ['sh', '-c', 'cat >>hooks.log'] }";
  await team.edit('nodes: 3,', `nodes: 3, checks: { approval: 'canary', hooks: [${hook}] },`);
  expectReason({ said: await team.moult('apply dev --yes', 3) }, 'approval-required');
  expect((await team.moult('status dev')).match(/keystore-\d .*3\.4\.23/g)).toHaveLength(2);
  await team.moult('resume dev --because approved');
  const events = await readFile(join(team.path, 'hooks.log'), 'utf8');
  expect(new Set(events.match(/"name":"keystore-\d"/g)).size).toBe(3);
});

test('a terminated instance is repaired', { timeout: stepMs }, async () => {
  await cluster.terminate('keystore-1');
  await team.moult('repair dev --yes');
  expect((await team.moult('status dev')).match(/keystore-\d .*3\.5\.16/g)).toHaveLength(3);
  expect(await readInitializations()).toBe('keystore-1 32');
});

// Safety rule: an emptied member neither founds nor joins a cluster.
test(
  'a member whose data is gone stays down, and no advice names a refused verb',
  { timeout: stepMs },
  async () => {
    const data = '/var/lib/moult/data/keystore';
    await cluster.lab.root(
      'keystore-3',
      `systemctl stop keystore; rm -r ${data}/*; systemctl start --no-block keystore`,
    );
    await expect.poll(() => team.moult('status dev'), { timeout: 60_000 }).toContain('it has lost its data');
    const status = await team.moult('status dev');
    expect(status).toContain('create.rejoin');
    expect(status).not.toMatch(/--rebuild|moult (restore|backup)/);
    expect(await cluster.lab.root('keystore-3', `ls -A ${data}`)).toBe('');
    await team.moult('destroy dev --yes --delete-data');
    expect(await cluster.lab.instances()).toEqual([]);
  },
);
