import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { StartInstancesCommand, StopInstancesCommand } from '@aws-sdk/client-ec2';
import { removeResource } from '@moult/aws/internal';
import {
  Application,
  askPostgres,
  expectReason,
  findPostgresPrimary,
  imageStore,
  Laboratory,
  observePostgres,
  writeToPostgres,
} from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { slowly } from '../own-cluster/archiving-cluster.js';
import { loadService } from '../own-cluster/load-service.js';
import { defineSmallCluster } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { runPromtool } from './prometheus.js';

// The timeout of each test (ms). The tests in this file share one cluster, and run in order.
const timeout = 900_000;

let team: TeamFolder;
let lab: Laboratory;
const cleanUp = new AsyncDisposableStack();
/** The arguments that each unit passes to `moult`. */
const lines = { check: '', repair: '', backup: '' };

beforeAll(async () => {
  team = cleanUp.use(await TeamFolder.withCheckout());
  lab = cleanUp.use(await Laboratory.open(await loadService('postgres'), 3, [], { imageStore }));
  await defineSmallCluster(team, lab, 'postgres');
  await team.edit('"volume":', '"clusterSettings":{"wal_level":"logical"},"volume":');
  await team.moult('apply dev --yes');
  await team.moult('init --timers');
  for (const name of ['check', 'repair', 'backup'] as const) lines[name] = await recordUnit(name);
}, timeout);
afterAll(() => cleanUp.disposeAsync(), timeout);

/** Only the nodes have systemd. One of them starts the timer and its unit, with a `moult` that records its arguments. */
async function recordUnit(name: string): Promise<string> {
  const install = async (file: string): Promise<string> =>
    `cat >/etc/systemd/system/${file} <<'UNIT'\n${await readFile(join(team.path, 'systemd', file), 'utf8')}UNIT`;
  const recorded = await lab.root(
    'postgres-1',
    `set -e
id moult >/dev/null 2>&1 || useradd --system moult
install -d -o moult /srv/moult /srv/moult/node_modules/.bin
printf '#!/bin/sh\\necho "$*" >arguments\\n' | install /dev/stdin /srv/moult/node_modules/.bin/moult
${await install(`moult-${name}@.service`)}
${await install(`moult-${name}@.timer`)}
systemctl enable --quiet --now moult-${name}@dev.postgres.timer
systemctl disable --quiet --now moult-${name}@dev.postgres.timer
systemctl start moult-${name}@dev.postgres.service
cat /srv/moult/arguments`,
  );
  return recorded.trim().replace('/var/lib/moult-metrics/', '');
}

async function moult(line: string, code = 0): Promise<string> {
  const said = await team.moult(line, code);
  process.stdout.write(`${new Date().toISOString()} moult ${line}\n${said}\n`);
  return said;
}

const readMetrics = () => readFile(join(team.path, 'dev.postgres.prom'), 'utf8');

/** Runs the check of the timer, expects its exit code, and returns the findings in its file. */
async function check(code: number): Promise<readonly string[]> {
  await moult(lines.check, code);
  const findings = (await readMetrics()).matchAll(
    /^moult_finding\{.*kind="(.+?)",severity="(.+?)",subject="(.*)"/gm,
  );
  return [...findings].map(([, kind, severity, subject]) => [severity, kind, subject].join(' ').trim());
}

async function awaitHealth(): Promise<void> {
  const readVerdict = async () => {
    const [json = ''] = /^\{.*\}$/ms.exec(await team.moult('status dev --json')) ?? [];
    return z.object({ verdict: z.string() }).parse(JSON.parse(json)).verdict;
  };
  await expect.poll(readVerdict, slowly).toBe('healthy');
}

async function findStandby(): Promise<string> {
  return (await findPostgresPrimary(lab)) === 'postgres-3' ? 'postgres-2' : 'postgres-3';
}

test(
  'on a healthy cluster, the timers report no finding, repair nothing, and take one backup',
  { timeout },
  async () => {
    const before = lab.changes();
    expect(await check(0)).toEqual([]);
    await moult(lines.repair);
    expect(lab.changes()).toEqual(before);
    await moult(lines.backup);
    await moult(lines.backup);
    expect((await moult('backup dev list --json')).match(/"id"/g)).toHaveLength(1);
    await check(0);
    expect(await readMetrics()).toMatch(/^moult_backup_timestamp_seconds\{/m);
    expect(await runPromtool(['check', 'metrics'], await readMetrics())).toEqual({ exitCode: 0, output: '' });
  },
);

test(
  'the check fails while every member is healthy, but data or clients are in danger',
  { timeout },
  async () => {
    const primary = await findPostgresPrimary(lab);
    const ask = (sql: string) => askPostgres(lab, primary, sql);
    const patronictl = (verb: string) =>
      lab.root(primary, `sudo -u postgres patronictl -c /run/postgres/patroni.json ${verb} --wait`);
    await ask(
      "alter system set fsync = off; alter system set max_slot_wal_keep_size = '256MB'; select pg_reload_conf()",
    );
    await patronictl('pause');
    await ask("select pg_create_logical_replication_slot('feed', 'test_decoding'); create table filler ()");
    await ask('insert into filler default values; select pg_switch_wal();\n'.repeat(10));
    const limit = Number(await ask('show max_connections'));
    const hold = `for _ in {1..${String(limit - 15)}}; do echo 'select pg_sleep(300)' | PGAPPNAME=idler psql -h /run/postgres & done; wait`;
    await lab.root(primary, `systemd-run --quiet --uid postgres /bin/bash -c "${hold}"`);
    const idlers = "from pg_stat_activity where application_name = 'idler'";
    await expect
      .poll(async () => Number(await ask(`select count(*) ${idlers}`)), slowly)
      .toBeGreaterThan(0.9 * limit);
    const findings = await check(3);
    expect(findings).toEqual(
      expect.arrayContaining([
        `critical durability-off ${primary}`,
        'critical failover-paused',
        'critical slot-filling feed',
        expect.stringContaining(`connections-exhausted ${primary}`),
      ]),
    );
    expect(await readMetrics()).toMatch(/^moult_finding_deadline_timestamp_seconds\{.*"feed"/m);
    await ask(`select pg_terminate_backend(pid) ${idlers}; select pg_drop_replication_slot('feed')`);
    await ask('alter system reset fsync; alter system reset max_slot_wal_keep_size; select pg_reload_conf()');
    await patronictl('resume');
    await awaitHealth();
  },
);

test('a partitioned node and a stopped instance are alerted, and not repaired', { timeout }, async () => {
  const node = await findStandby();
  const instanceId = await lab.instanceOf(node);
  const before = await lab.instances();
  const between = [{ kind: 'instance', instanceId }] as const;
  await lab.cloud.machineFaults.inject({ kind: 'partition', name: 'cut', between, and: 'everybody-else' });
  await moult(lines.repair);
  expect(await check(3)).toContain(`critical member-unhealthy ${node}`);
  await lab.cloud.machineFaults.heal('cut');
  await lab.clients.ec2.send(new StopInstancesCommand({ InstanceIds: [instanceId] }));
  await expect
    .poll(() => lab.cloud.machines().find((one) => one.instanceId === instanceId)?.state, slowly)
    .toBe('stopped');
  expect(await check(3)).toContain(`critical member-unhealthy ${node}`);
  expectReason({ said: await moult(lines.repair, 4) }, 'repair-declined');
  expect(await lab.instances()).toEqual(before);
  await lab.clients.ec2.send(new StartInstancesCommand({ InstanceIds: [instanceId] }));
  await awaitHealth();
});

test('no repair begins during an apply', { timeout }, async () => {
  await team.edit('"volume":', '"instanceType":"t3.medium","volume":');
  await team.disturbMoult('apply dev --yes', /take-down +✓/, async () => {
    expectReason({ said: await moult(lines.repair, 4) }, 'under-way');
  });
  expect(await check(0)).toEqual([]);
});

test(
  'a terminated primary is alerted and replaced, and no acknowledged write is lost',
  { timeout },
  async () => {
    const application = new Application(lab, writeToPostgres);
    application.begin('timers/');
    try {
      await expect.poll(() => application.acknowledged.length, slowly).toBeGreaterThan(20);
      const primary = await findPostgresPrimary(lab);
      await removeResource(lab.clients.ec2, { kind: 'instance', id: await lab.instanceOf(primary) });
      expect(await check(3)).toContain(`critical member-unhealthy ${primary}`);
      // The timer's next run comes after the failover.
      const written = application.acknowledged.length;
      await expect.poll(() => application.acknowledged.length, slowly).toBeGreaterThan(written + 20);
      await moult(lines.repair);
      expect(await check(0)).toEqual([]);
    } finally {
      await application.stop();
    }
    const members = await observePostgres(lab, application.acknowledged);
    expect(members.map(([, missing]) => missing)).toEqual([[], [], []]);
  },
);
