import { randomUUID } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { imageStore, Laboratory } from '@moult/laboratory';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { ArchivingCluster, slowly } from './archiving-cluster.js';
import { loadService } from './load-service.js';
import { defineSmallCluster } from './small-cluster.js';
import { builtMoult, TeamFolder } from './team-folder.js';

// The timeout of each test (ms). The tests of one service depend on each other, and run in order.
const timeout = 1_200_000;

/** Part of the line that a restore prints when it removes a login from the running cluster. */
const removedAfterStart = 'had a revoked login';

/** The lines of a node's firewall that reject traffic to the metadata service. */
async function listMetadataRules(lab: Laboratory, node: string): Promise<string> {
  const lines = (await lab.root(node, 'nft list ruleset')).split('\n');
  return lines.filter((line) => line.includes('169.254.169.254') && line.includes('reject')).join('\n');
}

async function listApplications(team: TeamFolder): Promise<readonly string[]> {
  const [json = ''] = /^\[.*\]$/ms.exec(await team.moult('access dev list --json')) ?? [];
  return z
    .array(z.object({ name: z.string() }))
    .parse(JSON.parse(json))
    .map(({ name }) => name);
}

/** The applications that a restore tells the operator to issue again. */
function listReissued(said: string): readonly string[] {
  return [...said.matchAll(/ access dev .*?issue (\S+)/g)].map(([, name = '']) => name);
}

const marker = randomUUID();

// The Consul cluster, the team's repository, and a clone of it.
let consulLab: Laboratory;
let origin: TeamFolder;
let clone: TeamFolder;

async function git(folder: TeamFolder, ...args: readonly string[]): Promise<string> {
  const author = ['-c', 'user.name=Ada', '-c', 'user.email=ada@example.com'];
  return (await execa('git', [...author, ...args], { cwd: folder.path })).stdout;
}

/** Sends a PUT to a server's own API with an application's token. Returns the body, and then the status. */
async function put(application: string, path: string, body: string): Promise<string> {
  const token = await readFile(join(clone.path, `dev-consul-${application}/token`), 'utf8');
  const request = `-X PUT -H 'X-Consul-Token: ${token}' -d '${body}' http://127.0.0.1:8500/v1/${path}`;
  return consulLab.root('consul-1', `curl -s -w ' %{http_code}' ${request}`);
}

const write = (application: string): Promise<string> => put(application, `kv/${application}/key`, marker);

/** Consul compresses its snapshots, which alone would hide the marker. */
async function showsMarker(path: string): Promise<boolean> {
  const content = await readFile(path);
  return (content[0] === 0x1f ? gunzipSync(content) : content).includes(marker);
}

describe("Consul, in a fresh clone of a team's repository", () => {
  beforeAll(async () => {
    consulLab = await Laboratory.open(await loadService('consul'), 3, [], { imageStore });
    [origin, clone] = [await TeamFolder.withCheckout(), await TeamFolder.withCheckout()];
    await defineSmallCluster(origin, consulLab, 'consul');
    await origin.moult('apply dev --yes');
    await origin.edit('"volume":', '"instanceType":"t3.medium","volume":');
    await git(origin, 'init');
    await git(origin, 'add', '-A');
    await git(origin, 'commit', '-m', 'Use larger instances');
    await git(clone, 'clone', origin.path, '.');
    clone.variables = origin.variables;
  }, timeout);

  afterAll(async () => {
    for (const resource of [consulLab, origin, clone]) await resource[Symbol.asyncDispose]();
  }, timeout);

  test(
    'an upgrade and access issue leave nothing for Git, and no readable snapshot',
    { timeout },
    async () => {
      expect(await git(clone, 'ls-files')).toBe('moult.config.ts\nmoult.lock.json');
      await clone.moult('access dev issue billing');
      expect(await write('billing')).toMatch(/ 200$/);
      await clone.moult('apply dev --yes');
      expect(await git(clone, 'status', '--porcelain')).toBe('');

      const folder = join(clone.path, '.moult/dev/consul/snapshots');
      const snapshots = (await readdir(folder)).map((name) => join(folder, name));
      expect(snapshots).not.toEqual([]);
      for (const path of snapshots) expect(await showsMarker(path), path).toBe(false);
      const out = join(origin.path, 'plain.snap');
      const args = [builtMoult, 'snapshot', 'decrypt', snapshots[0] ?? '', '--out', out];
      await execa(process.execPath, args, { cwd: clone.path, env: await clone.authorize('status dev') });
      expect(await showsMarker(out)).toBe(true);
    },
  );

  test(
    "Consul's user cannot reach the metadata service, and servers register nothing",
    { timeout },
    async () => {
      expect.soft(await listMetadataRules(consulLab, 'consul-1')).toContain('skuid 878');
      const check = { Name: 'billing', HTTP: 'http://127.0.0.1:8500/v1/status/leader', Interval: '10s' };
      for (const [path, body] of [
        ['agent/service/register', { Name: 'billing', Check: check }],
        ['agent/check/register', check],
      ] as const)
        expect
          .soft(await put('billing', path, JSON.stringify(body)))
          .toMatch(/blocked by agent configuration.* 403$/s);
      expect(await clone.moult('status dev')).not.toContain('To protect these nodes');
    },
  );

  test('a revoked token stays revoked after a restore, and the list agrees', { timeout }, async () => {
    await clone.moult('access dev issue orders');
    await clone.moult('backup dev');
    await clone.moult('access dev end billing');
    await clone.moult('access dev issue shipping');
    expect(await write('shipping')).toMatch(/ 200$/);
    const said = await clone.moult('restore dev --yes');
    expect(await write('billing')).toMatch(/ACL not found.* 403$/s);
    expect(await write('shipping')).toMatch(/ACL not found.* 403$/s);
    expect(await write('orders')).toMatch(/ 200$/);
    expect(await listApplications(clone)).toEqual(['orders']);
    expect(listReissued(said)).toEqual(['shipping']);
    // The token was left out of the snapshot, so it never worked again.
    expect(said).not.toContain(removedAfterStart);
  });

  test("an upgrade's encrypted copy is restored without the revoked token", { timeout }, async () => {
    const [copy = ''] = /\d{8}-\d{6}-consul-\d(?= .* MiB)/.exec(await clone.moult('backup dev list')) ?? [];
    expect(copy).not.toBe('');
    expect(listReissued(await clone.moult(`restore dev ${copy} --yes`))).toEqual(['orders']);
    expect(await write('billing')).toMatch(/ACL not found.* 403$/s);
    expect(await listApplications(clone)).toEqual([]);
  });
});

describe('PostgreSQL with point-in-time recovery', () => {
  let cluster: ArchivingCluster;

  /** Logs in from a node with an application's files. Returns `yes`, or the error. */
  async function logIn(application: string): Promise<string> {
    const read = (name: string): Promise<string> =>
      readFile(join(cluster.team.path, `dev-postgres-${application}`, name), 'utf8');
    return cluster.lab.root(
      'postgres-1',
      `cd /tmp
echo '${await read('ca.pem')}' >ca.pem
psql -XAtqw '${await read('uri')}' -c "select 'yes'" 2>&1 || true`,
    );
  }

  beforeAll(async () => {
    cluster = await ArchivingCluster.open();
    await cluster.create();
  }, timeout);

  afterAll(() => cluster[Symbol.asyncDispose](), timeout);

  test("only PostgreSQL's own user keeps the node's role", { timeout }, async () => {
    const rules = await listMetadataRules(cluster.lab, 'postgres-1');
    expect.soft(rules).toContain('skuid 879');
    expect.soft(rules).not.toContain('878');
    expect(await cluster.moult('status dev')).not.toContain('To protect these nodes');
  });

  test(
    'a revoked password stays revoked after a restore, and the archive still works',
    { timeout },
    async () => {
      for (const name of ['billing', 'orders']) await cluster.moult(`access dev issue ${name}`);
      expect(await logIn('billing')).toBe('yes');
      await cluster.moult('backup dev');
      await cluster.moult('access dev end billing');
      await cluster.moult('access dev issue shipping');
      const said = await cluster.moult('restore dev --yes');
      expect(await logIn('billing')).toContain('password authentication failed');
      expect(await logIn('orders')).toBe('yes');
      expect(await listApplications(cluster.team)).toEqual(['orders']);
      expect(listReissued(said)).toEqual(['shipping']);
      expect(said).toContain(`${removedAfterStart} of billing`);

      const primary = await cluster.findPrimary('dev');
      await cluster.query(primary, 'create table later ()');
      const file = await cluster.query(primary, 'select pg_walfile_name(pg_switch_wal())');
      const isArchived = `select last_archived_wal >= '${file}' from pg_stat_archiver`;
      await expect.poll(() => cluster.query(primary, isArchived), slowly).toBe('t');
      await expect.poll(async () => (await cluster.readArchive('dev')).passesMonitoring, slowly).toBe(true);
    },
  );
});
