import { askPostgres, findPostgresPrimary } from '@moult/laboratory';
import { expect } from 'vitest';
import type { AdvisedCluster } from '../advised-cluster.js';
import { data } from '../troubles.js';
import { findCommand, followWarning, pasteOnNode, type Scenario, slowly } from './follow-advice.js';

const patronictl = 'runuser -u postgres -- patronictl -c /run/postgres/patroni.json';

/** Waits for the command of a remedy that `status` prints only if too few members are healthy for a rebuild. */
async function awaitRemedy({ lab }: AdvisedCluster, subject: string) {
  await using opened = await lab.openForObservation();
  const readRemedies = async () =>
    (await opened.observationPorts.driver.look(opened.reach.nodes)).members
      .flatMap(({ answer }) => answer.problems ?? [])
      .map(({ remedy }) => remedy?.instruction)
      .join('\n');
  await expect.poll(readRemedies, slowly).toContain(subject);
  return findCommand(await readRemedies(), subject);
}

const followPatroniAdvice: Scenario = async (cluster) => {
  const { lab, service } = cluster;
  await cluster.paste(`connect dev -- ${service.client?.example ?? ''} -c 'select 1'`);
  await lab.root('postgres-1', `${patronictl} pause --wait`);
  await followWarning(cluster, 'Patroni is paused');
  await lab.root(
    'postgres-1',
    `${patronictl} edit-config --force -p wal_level=logical -s 'ignore_slots=[{name: feed}]'`,
  );
  await cluster.awaitText(/PostgreSQL on \S+, \S+, \S+ needs a restart/);
  await followWarning(cluster, 'needs a restart');
  await cluster.expectHealthy();

  await using opened = await lab.openForObservation();
  const read = async () => (await opened.observationPorts.driver.look(opened.reach.nodes)).catchUp;
  const { node, line } = findCommand((await read())?.remedy ?? '', 'member_slots_ttl');
  await pasteOnNode(cluster, node, line.replace('SECONDS', '9000'));
  await expect.poll(read, slowly).toMatchObject({ windowMs: 9_000_000 });
};

/** Needs the `wal_level` and the `ignore_slots` of the previous scenario. */
const followSqlAdvice: Scenario = async (cluster) => {
  const { lab, service } = cluster;
  const primary = await findPostgresPrimary(lab);
  const standby = (await cluster.listNodes()).find((node) => node !== primary) ?? '';
  const alter = (node: string, change: string) =>
    askPostgres(lab, node, `alter system ${change}; select pg_reload_conf()`);

  await using opened = await lab.openForObservation();
  const plan = () => service.provisioning?.clusterSettings?.listChanges(opened.reach, { work_mem: '5MB' });
  await alter(standby, "set work_mem = '6MB'");
  const refusal = await plan()?.then(() => '', String);
  await pasteOnNode(cluster, standby, findCommand(refusal ?? '', 'overridden by ALTER SYSTEM').line);
  expect(await plan()).toHaveLength(1);

  // The primary removes the WAL that both a logical slot and a stopped standby need.
  await lab.root(standby, 'systemctl stop postgres');
  await askPostgres(lab, primary, "select pg_create_logical_replication_slot('feed', 'pgoutput')");
  await alter(primary, "set max_slot_wal_keep_size = '64MB'");
  for (let segment = 0; segment < 22; segment += 1)
    await askPostgres(lab, primary, "select pg_logical_emit_message(false, 'test', ''), pg_switch_wal()");
  await askPostgres(lab, primary, 'checkpoint');
  await alter(primary, 'reset max_slot_wal_keep_size');
  await lab.root(standby, 'systemctl start postgres');
  await followWarning(cluster, 'feed is invalid');

  const { node, line } = await awaitRemedy(cluster, 'reinit');
  await pasteOnNode(cluster, node, line);
};

const compactLockServer: Scenario = async (cluster) => {
  const own = '/run/etcd/secrets/server-postgres-1';
  const put = `etcdctl --cacert /run/etcd/secrets/client-ca --cert ${own} --key ${own} --command-timeout 30s put large`;
  const root = (script: string) => cluster.lab.root('postgres-1', `set -e\n${script}`);
  for (let at = 0; at < 6; at += 1)
    await root(`for at in $(seq 11); do yes | head -c 1048576 | ${put}; done`);
  const { said } = await cluster.awaitText(/never been compacted/);
  await pasteOnNode(cluster, 'postgres-2', findCommand(said, 'never been compacted').line);
  await root(`${put} small`);
  expect((await cluster.readStatus()).said).not.toContain('never been compacted');
};

const clearDamagedPages: Scenario = async (cluster) => {
  const { lab } = cluster;
  const primary = await findPostgresPrimary(lab);
  // VACUUM FULL writes the table without caching its pages, so the next query reads the damaged file.
  const file = await askPostgres(
    lab,
    primary,
    "create table spoiled as select 1 as id; vacuum full spoiled; checkpoint; select pg_relation_filepath('spoiled')",
  );
  await lab.root(primary, `printf damage | dd of=${data}/postgres/17/${file} bs=1 seek=8100 conv=notrunc`);
  await expect(askPostgres(lab, primary, 'table spoiled')).rejects.toThrow('invalid page');
  const { node, line } = await awaitRemedy(cluster, 'pg_stat_reset');
  await askPostgres(lab, primary, 'drop table spoiled');
  await pasteOnNode(cluster, node, line.replace('DATABASE', 'postgres'));
};

const rebuildIndexes: Scenario = async (cluster) => {
  const { lab } = cluster;
  const primary = await findPostgresPrimary(lab);
  // Without this unit, the cluster is like an adopted one, whose leader rebuilds nothing by itself.
  await lab.root(primary, 'systemctl stop postgres-indexes');
  await askPostgres(
    lab,
    primary,
    `create database shop template template0 locale_provider icu icu_locale 'en';
update pg_database set datcollversion = '1' where datname = 'shop';
\\connect shop
create table items (name text primary key);`,
  );
  const { said } = await cluster.awaitText(/Rebuild them in each of these databases/);
  const [, psql = '', steps = ''] = /with "([^"]+)" on the primary: (.+\\gexec)/.exec(said) ?? [];
  const statements = steps
    .replace('then reindex index INDEX; for each that it skips; ', '')
    .replaceAll(/; (?:then|and) /g, ';\n');
  await lab.root(
    primary,
    `${psql} -v ON_ERROR_STOP=1 <<'END'\n${statements}\nEND`.replaceAll('NAME', 'shop'),
  );
  await expect.poll(async () => (await cluster.readStatus()).said, slowly).not.toContain('Rebuild them');
};

/** Needs the `wal_level` of an earlier scenario. */
const allowOutputPlugin: Scenario = async (cluster) => {
  const { lab } = cluster;
  const edit = (slots: string) =>
    lab.root('postgres-1', `${patronictl} edit-config --force -s 'slots=${slots}'`);
  await edit('{copied: {type: logical, database: postgres, plugin: own_plugin}}');
  await followWarning(cluster, 'rejects logical consumers');
  await edit('null');
};

/** The image has one major version, so the test runs the part of `convert-data check` that precedes `pg_upgrade`. */
const checkConversion = `sh -c "$(sed '/^case .act in/,$d' /usr/lib/moult/convert-data); refuse_obstacles" sh check 2>&1 || :`;

const liftConversionObstacles: Scenario = async (cluster) => {
  const { lab } = cluster;
  const primary = await findPostgresPrimary(lab);
  const follow = async (subject: string, name = '') => {
    const said = await lab.root(primary, checkConversion);
    expect(said).toContain(subject);
    const [, line = ''] = /"(sudo [^"]+)"/.exec(said) ?? [];
    await pasteOnNode(cluster, primary, line.replace('NAME', name).replace('VALUE', '7MB'));
  };
  const slots = 'slots={copied: {type: logical, database: postgres, plugin: pgoutput}}';
  await lab.root(primary, `${patronictl} edit-config --force -s failsafe_mode=true -s '${slots}'`);
  await follow('failsafe_mode');
  await follow('would lose their position', 'copied');
  await askPostgres(lab, primary, "alter system set work_mem = '7MB'");
  await expect.poll(() => lab.root(primary, checkConversion), slowly).toContain('made by ALTER SYSTEM');
  await follow('made by ALTER SYSTEM', 'work_mem');
  await askPostgres(lab, primary, 'alter system reset work_mem');
  await expect.poll(() => askPostgres(lab, primary, 'show work_mem'), slowly).toBe('7MB');
  expect(await lab.root(primary, checkConversion)).toBe('');
};

export const postgresScenarios = {
  'control Patroni': followPatroniAdvice,
  'reset a setting, a slot and a standby': followSqlAdvice,
  "compact Patroni's etcd": compactLockServer,
  'clear the count of damaged pages': clearDamagedPages,
  'rebuild indexes': rebuildIndexes,
  'allow an output plugin': allowOutputPlugin,
  'lift the obstacles of a conversion': liftConversionObstacles,
};
