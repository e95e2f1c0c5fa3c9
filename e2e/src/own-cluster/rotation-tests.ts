import { join } from 'node:path';
import { expectReason, imageStore, Laboratory } from '@moult/laboratory';
import { checkOut, root } from '@moult/tools';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { expireCertificates } from './expire-certificates.js';
import { loadService } from './load-service.js';
import { RotatedCluster } from './rotated-cluster.js';
import { defineSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

// The timeout of each test (ms). The tests of a case share a cluster, and run in order.
const timeout = 2_400_000;
const rotatePasswords = 'renew-certificates dev --passwords';
const nodes = ['postgres-1', 'postgres-2', 'postgres-3'];

/** A cluster whose secrets are rotated. */
export interface RotationCase {
  readonly name: string;
  /** The passwords before whose storing the command is killed, when the members already have them. */
  readonly killAt: readonly string[];
  readonly archives?: boolean;
  /** The released commit that creates the cluster. */
  readonly commit?: string;
}

let cluster: RotatedCluster;
const cleanUp: AsyncDisposable[] = [];

async function create({ name, commit, archives }: RotationCase): Promise<void> {
  const service = await loadService(name);
  const team = await TeamFolder.withCheckout();
  const options =
    commit === undefined
      ? { imageStore }
      : { imageStore: join(root, '.moult', `images-of-${commit}`), strict: false };
  const lab = await Laboratory.open(service, 3, [], options);
  cleanUp.push(lab, team);
  const main =
    commit === undefined
      ? null
      : join((await checkOut(root, commit)).folder, 'packages/cli/src/embedded-main.ts');
  const creator =
    main === null
      ? team
      : team.withProgram(['--conditions=@moult/source', '--import', import.meta.resolve('tsx'), main]);
  await defineSmallCluster(creator, lab, name);
  team.variables = creator.variables;
  if (archives === true) await team.edit('"volume":{', '"pointInTimeRecovery":true,"volume":{');
  await creator.moult('apply dev --yes');
  cluster = new RotatedCluster(service, lab, team);
  await cluster.createApplication();
}

const query = async (node: string, sql: string): Promise<string> =>
  (
    await cluster.lab.root(node, `cd /; runuser -u postgres -- psql -XAtq -h /run/postgres -c "${sql}"`)
  ).trim();

/** Makes the standbys log in again while the stored password of `replicator` is wrong, and then restarts one with that password. */
async function disconnectStandbys(): Promise<void> {
  const ended = await Promise.all(
    nodes.map((node) => query(node, 'select pg_terminate_backend(pid) from pg_stat_replication')),
  );
  expect(ended.join('')).toBe('t\nt');
  await cluster.expectProgress();
  const restart = 'systemctl restart postgres; grep -c replicator,moult_rotation /run/postgres/patroni.json';
  expect((await cluster.lab.root(nodes[ended.indexOf('')] ?? '', restart)).trim()).toBe('1');
}

/** Returns a node's answers to the passwords of replication and of Patroni's API. */
function tryPatroniLogins(node: string, secrets: ReadonlyMap<string, string>): Promise<string> {
  return cluster.lab.root(
    node,
    `PGPASSWORD=${secrets.get('replication-password') ?? ''} psql -XAt -h 127.0.0.1 -U replicator -c 'select user' postgres 2>&1
curl -sk -o /dev/null -w '%{http_code}' -u operator:${secrets.get('api-password') ?? ''} -X POST https://127.0.0.1:8008/reload`,
  );
}

async function expectOldPasswordsRefused(first: ReadonlyMap<string, string>): Promise<void> {
  const now = await cluster.readSecrets();
  const old = [...first].filter(([name]) => name.includes('password'));
  expect(old.filter(([name, value]) => now.get(name) === value)).toEqual([]);
  await cluster.expectRefused(old, /authentication failed|password are incorrect/i);
  if (cluster.service.name !== 'postgres') await cluster.moult(`access dev issue app-${String(Date.now())}`);
  else
    for (const node of nodes) {
      expect(await tryPatroniLogins(node, first)).toMatch(/password authentication failed.*401/s);
      expect(await tryPatroniLogins(node, now)).toContain('replicator\n202');
      expect(await query(node, 'select rolname from pg_roles where rolreplication and not rolsuper')).toBe(
        'replicator',
      );
    }
}

async function expectExpiryRecovered(backedUp: readonly string[]): Promise<void> {
  await expireCertificates(cluster.lab, cluster.service);
  await expect(cluster.findMissing(backedUp)).rejects.toThrow();
  expect(await cluster.moult('status dev')).toMatch(/next: .*renew-certificates/);
  await cluster.moult('renew-certificates dev');
  await cluster.distributeAuthority();
  expect(await cluster.findMissing(backedUp)).toEqual([]);
  await cluster.runUnderTraffic(() => cluster.moult('plan dev'));
}

/** Registers the tests that rotate the secrets of one cluster. */
export function testRotation(row: RotationCase): void {
  const isPostgres = row.name === 'postgres';
  let first: ReadonlyMap<string, string>;
  let backedUp: readonly string[];
  let midway: string;

  beforeAll(async () => {
    await create(row);
    first = await cluster.readSecrets();
    await cluster.runUnderTraffic(() => Promise.resolve());
    backedUp = [...cluster.written];
    await cluster.moult('backup dev');
  }, timeout);
  afterAll(async () => {
    for (const one of cleanUp.splice(0)) await one[Symbol.asyncDispose]();
  }, timeout);

  test('passwords are rotated under traffic, in spite of kills', { timeout }, async () => {
    const instances = await cluster.lab.instances();
    await cluster.runUnderTraffic(async () => {
      for (const secret of row.killAt) {
        await cluster.killBefore(secret, rotatePasswords);
        expect(await cluster.moult('status dev')).toContain('--passwords');
      }
      midway = new Date().toISOString();
      if (isPostgres) await disconnectStandbys();
      await cluster.moult(rotatePasswords);
    });
    await expectOldPasswordsRefused(first);
    const second = await cluster.readSecrets();
    await cluster.runUnderTraffic(() => cluster.moult(rotatePasswords));
    await expectOldPasswordsRefused(second);
    expect(await cluster.lab.instances()).toEqual(instances);
  });

  // PostgreSQL's certificates have their own campaign, in infra/examples/releases/postgres-v2.
  if (isPostgres)
    test('a replaced node has the new passwords', { timeout }, () =>
      cluster.runUnderTraffic(() => cluster.moult('replace dev postgres-1 --yes')),
    );
  else
    test('certificates are rotated under traffic, in spite of a kill', { timeout }, async () => {
      await cluster.runUnderTraffic(async () => {
        expectReason({ said: await cluster.moult('renew-certificates dev', 4) }, 'applications-not-ready');
      });
      await cluster.distributeAuthority();
      await cluster.runUnderTraffic(async () => {
        await cluster.killBefore(`server-${row.name}-2`, 'renew-certificates dev --applications-ready');
        await cluster.moult('renew-certificates dev');
      });
      await cluster.distributeAuthority();
      await cluster.expectRefused([['ca', first.get('ca') ?? '']], /certificate/);
    });

  test.each(row.archives === true ? ['a time during', 'a backup before'] : ['a backup before'])(
    '%s the rotation is restored',
    { timeout },
    async (source) => {
      await cluster.moult(`restore dev ${source === 'a time during' ? `--to ${midway} ` : ''}--yes`);
      const last = cluster.written.slice(-1);
      expect(await cluster.findMissing([...backedUp, ...last])).toEqual(last);
      await expectOldPasswordsRefused(first);
    },
  );

  test('expired certificates are replaced', { timeout }, () => expectExpiryRecovered(backedUp));
}
