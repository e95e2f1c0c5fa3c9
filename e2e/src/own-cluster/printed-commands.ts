import { askPostgres, leaderOfPostgres } from '@moult/laboratory';
import { expect } from 'vitest';
import type { AdvisedCluster } from './advised-cluster.js';
import { data } from './troubles.js';

type Scenario = (cluster: AdvisedCluster) => Promise<void>;

const slowly = { timeout: 60_000, interval: 1_000 };

/** The command in a sentence: in quotes before its node, or else at the end of the line. */
function findCommand(text: string, subject: string): { readonly node: string; readonly line: string } {
  const sentence = text.split('\n').find((line) => line.includes(subject)) ?? '';
  const { node = '', line = '' } =
    (
      /run (?:on (?<node>[\w -]+)|with the variables of connect): (?<line>.+)$/.exec(sentence) ??
      /"(?<line>sudo [^"]+)" (?:on (?<node>\w+-\d)|there)/.exec(sentence)
    )?.groups ?? {};
  expect(line, `no command for "${subject}" in: ${text}`).not.toBe('');
  return { node, line };
}

/** Passes a line to the shell of the node's login user. */
function pasteOnNode(cluster: AdvisedCluster, node: string, line: string): Promise<string> {
  return cluster.paste(`ssh dev ${node} -- '${line.replaceAll("'", "'\\''")}'`);
}

/** Runs the command of a warning on the node that it names, and waits until the warning has gone. */
async function followWarning(cluster: AdvisedCluster, subject: string, there = ''): Promise<void> {
  const { node, line } = findCommand((await cluster.awaitText(new RegExp(subject))).said, subject);
  await pasteOnNode(cluster, node || there, line);
  await expect.poll(async () => (await cluster.readStatus()).said, slowly).not.toContain(subject);
}

const inspect: Scenario = async (cluster) => {
  const { said, nodes } = await cluster.readStatus();
  const [, line = ''] = /^to connect: .+ then: (.+)$/m.exec(said) ?? [];
  expect(line, said).not.toBe('');
  await pasteOnNode(cluster, nodes[0]?.node ?? '', line);
};

const shrinkEtcd: Scenario = async (cluster) => {
  const { service, lab } = cluster;
  await cluster.paste(`connect dev -- ${service.client?.example ?? ''}`);
  await using opened = await lab.openForObservation();
  const member = await service.keyValue?.(opened.reach, 'etcd-1');
  for (let at = 0; at < 66; at += 1)
    await member?.write('large', 'x'.repeat(2 ** 20), { deadlineMs: 30_000 });
  const { said } = await cluster.awaitText(/never been compacted/);
  await cluster.paste(`connect dev -- ${findCommand(said, 'never been compacted').line}`);
  // Until the next write, etcd reports the hash and the compacted revision from before the compaction.
  await member?.write('large', 'small');
  expect((await cluster.readStatus()).said).not.toContain('never been compacted');

  const check = () => service.provisioning?.limits?.check(opened.reach, { 'quota-backend-bytes': 2 ** 24 });
  const refusal = await check();
  const because = refusal?.kind === 'refused' ? refusal.because : '';
  await cluster.paste(`connect dev -- ${findCommand(because, 'shrink the database').line}`);
  expect(await check()).toEqual({ kind: 'fits' });
};

/** Raises the alarm that etcd's periodic check would raise, through the JSON gateway. */
const raiseAlarm = String.raw`set -e
. "$MOULT_ETCD_ROOT_LOGIN"
post() { path=$1; shift; curl -fsS --noproxy '*' --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" -d @- "$@" "$(echo "$ETCDCTL_ENDPOINTS" | cut -d , -f 1)/v3/$path"; }
token=$(jq -n '{ name: "root", password: env.ETCDCTL_PASSWORD }' | post auth/authenticate | jq -r .token)
echo {} | post maintenance/status -H "Authorization: $token" |
  jq '{ action: "ACTIVATE", alarm: "CORRUPT", memberID: .header.member_id }' | post maintenance/alarm -H "Authorization: $token"
`;

const removeCorruptMember: Scenario = async (cluster) => {
  const [, node = ''] = await cluster.listNodes();
  await cluster.paste('connect dev -- etcdctl put precious as-it-was-written');
  // The file is changed while etcd runs, because a member with corrupt data would refuse to start.
  await cluster.lab.root(
    node,
    `db=${data}/etcd/member/snap/db
until grep -qa as-it-was-written $db; do sleep 1; done
for at in $(grep -abo as-it-was-written $db | cut -d : -f 1); do printf A | dd of=$db bs=1 seek=$at conv=notrunc; done`,
  );
  await cluster.team.write('raise-alarm', raiseAlarm);
  await cluster.paste('connect dev -- sh raise-alarm');
  await cluster.follow((await cluster.awaitText(/^next: .* member remove/m)).next, 'connect');
  await cluster.follow((await cluster.awaitCause([node], 'stale-data', /removed/)).next, 'replace');
};

const patronictl = 'runuser -u postgres -- patronictl -c /run/postgres/patroni.json';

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
  const read = async () => (await opened.eyes.driver.look(opened.reach.nodes)).catchUp;
  const { node, line } = findCommand((await read())?.remedy ?? '', 'member_slots_ttl');
  await pasteOnNode(cluster, node, line.replace('SECONDS', '9000'));
  await expect.poll(read, slowly).toMatchObject({ windowMs: 9_000_000 });
};

/** Needs the `wal_level` and the `ignore_slots` of the previous scenario. */
const followSqlAdvice: Scenario = async (cluster) => {
  const { lab, service } = cluster;
  const primary = await leaderOfPostgres(lab);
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

  const readRemedies = async () =>
    (await opened.eyes.driver.look(opened.reach.nodes)).members
      .flatMap(({ answer }) => answer.problems ?? [])
      .map(({ remedy }) => remedy?.instruction)
      .join('\n');
  await expect.poll(readRemedies, slowly).toContain('reinit');
  const { node, line } = findCommand(await readRemedies(), 'reinit');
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

const scenarios: Readonly<Record<string, Readonly<Record<string, Scenario>>>> = {
  etcd: { 'shrink the database': shrinkEtcd, 'remove a corrupt member': removeCorruptMember },
  postgres: {
    'control Patroni': followPatroniAdvice,
    'reset a setting, a slot and a standby': followSqlAdvice,
    "compact Patroni's etcd": compactLockServer,
  },
};

/** A service's scenarios by purpose, in order. Each provokes advice with a command of the service's own tools, and runs it as printed. */
export function listPrintedCommands(service: string): readonly (readonly [string, Scenario])[] {
  return Object.entries({ 'inspect the cluster': inspect, ...scenarios[service] });
}
