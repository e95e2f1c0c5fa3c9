import { rm } from 'node:fs/promises';
import {
  Application,
  askPostgres,
  expectReason,
  Laboratory,
  findPostgresPrimary,
  phrases,
  postgresSettings,
  scripts,
  writeToPostgres,
} from '@moult/laboratory';
import { postgres } from '@moult/postgres-probe/service';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { imagesWithPgBackRest, ownImageStore } from './testing/own-images.js';

const { v2, v3 } = scripts.postgres;
const env = { MOULT_SETTINGS: postgresSettings };
const data = '/var/lib/moult/data/postgres';

let lab: Laboratory;
let application: Application;
const patronictl = 'sudo -u postgres patronictl -c /run/postgres/patroni.json';

const nodes = async (): Promise<readonly string[]> => (await lab.describe()).nodes.map(({ name }) => name);
const status = async (): Promise<string> => (await lab.type([v3, 'status'])).said;

let units = 0;

/** Runs a command that may take minutes as root on a node, and returns its output. Rejects if it fails. */
async function atLength(node: string, command: string): Promise<string> {
  units += 1;
  const unit = `backup-${String(units)}`;
  await lab.root(
    node,
    `cat >/run/${unit} <<'COMMAND'\ncd /var/tmp\n${command}\nCOMMAND
systemd-run -q --no-block --unit=${unit} -p Type=oneshot -p RemainAfterExit=yes sh -eu /run/${unit}`,
  );
  const state = (): Promise<string> => lab.root(node, `systemctl show -p ActiveState --value ${unit}`);
  await expect.poll(state, { timeout: 600_000, interval: 1_000 }).not.toBe('activating');
  const said = await lab.root(node, `journalctl -q _SYSTEMD_UNIT=${unit}.service -o cat --no-pager`);
  if ((await state()) !== 'active') throw new Error(`${command}: ${said}`);
  return said;
}

const pgBackRest = (major: number, command: string): string =>
  `sudo -u postgres pgbackrest --stanza=shop --pg1-path=${data}/${String(major)} --pg1-socket-path=/run/postgres ${command}`;

/** Waits until all WAL so far is archived. */
async function archived(leader: string): Promise<void> {
  await askPostgres(lab, leader, 'select pg_switch_wal()');
  const waits = `ls ${data}/$(cat ${data}/major)/pg_wal/archive_status | grep -c ready || :`;
  await expect.poll(() => lab.root(leader, waits), { timeout: 180_000, interval: 1_000 }).toBe('0');
}

/** The keys in a copy that pgBackRest restores from a backup and the WAL since then. */
async function restored(node: string, major: number, backup: string): Promise<ReadonlySet<string>> {
  const programs = `/usr/lib/postgresql/${String(major)}/bin`;
  const said = await atLength(
    node,
    `to=/var/tmp/restored-${String(major)}
install -d -o postgres -m 700 $to $to.run
sudo -u postgres pgbackrest --stanza=shop --pg1-path=$to --set=${backup} restore
sudo -u postgres ${programs}/pg_ctl -D $to -w -t 300 -l $to.run/log -o "-c listen_addresses= -c unix_socket_directories=$to.run \\
  -c ssl=off -c archive_mode=off -c synchronous_standby_names=" start >/dev/null || { tail $to.run/log; exit 1; }
ask() { sudo -u postgres psql -X -At -h $to.run -c "$1" postgres; }
until [ "$(ask 'select pg_is_in_recovery()')" = f ]; do sleep 0.2; done
ask 'select key from moult.keys'
sudo -u postgres ${programs}/pg_ctl -D $to -m immediate stop >/dev/null
rm -rf $to $to.run`,
  );
  return new Set(said.split('\n'));
}

/** The name of the newest backup. */
async function newestBackup(node: string): Promise<string> {
  const said = await lab.root(
    node,
    'cd /var/tmp && sudo -u postgres pgbackrest --stanza=shop --output=json info',
  );
  const [stanza] = JSON.parse(said) as [{ backup: { label: string }[] }];
  return stanza.backup.at(-1)?.label ?? '';
}

beforeAll(async () => {
  const seed = Math.floor(Math.random() * 1_000);
  const { folder, definitions } = await imagesWithPgBackRest();
  lab = await Laboratory.open(postgres, seed, definitions, { imageStore: ownImageStore }).finally(() =>
    rm(folder, { recursive: true }),
  );
  application = new Application(lab, writeToPostgres);
  const made = await lab.type([v2, 'create'], { env });
  expect(made.code, made.said).toBe(0);
  const { accessKeyId, secretAccessKey } = lab.cloud.credentials;
  for (const node of await nodes())
    await lab.root(
      node,
      `install -o postgres -g postgres -m 600 /dev/stdin ${data}/pgbackrest.conf <<'CONF'
[global]
repo1-type=s3
repo1-path=/backups
repo1-bundle=y
repo1-s3-bucket=${lab.bucket}
repo1-s3-endpoint=127.0.0.1
repo1-s3-uri-style=path
repo1-s3-region=${lab.cloud.region}
repo1-s3-key=${accessKeyId}
repo1-s3-key-secret=${secretAccessKey}
repo1-storage-verify-tls=n
repo1-retention-full=9
start-fast=y
[shop]
CONF`,
    );
}, 1_800_000);

afterAll(async () => {
  await application.stop();
  await lab[Symbol.asyncDispose]();
});

test('while a standby’s data volume is full, status reports it and no upgrade starts', async () => {
  const leader = await findPostgresPrimary(lab);
  const [full = ''] = (await nodes()).filter((node) => node !== leader);
  const volumeId = (await lab.volumes())[full] ?? '';
  await lab.cloud.machineFaults.inject({ kind: 'volume-full', name: 'full', volumeId });
  const fill = `select count(pg_logical_emit_message(false, 'test', repeat('x', 500000))) from generate_series(1, 300)`;
  await askPostgres(lab, leader, fill);
  await expect
    .poll(status, { timeout: 120_000, interval: 1_000 })
    .toContain(`2 of 3 are ${phrases.healthyMember}`);
  const isFull = new RegExp(`volume.* ${full} .*\\bfull\\b`);
  expect(await status()).toMatch(isFull);
  const refused = await lab.type([v3, 'upgrade'], { env });
  expect(refused.code, refused.said).toBe(4);
  expectReason(refused, 'disk-full');
  expect(refused.said).toMatch(isFull);
  await lab.cloud.machineFaults.heal('full');
  await expect
    .poll(status, { timeout: 180_000, interval: 1_000 })
    .toContain(`3 of 3 are ${phrases.healthyMember}`);
}, 900_000);

test('a user’s own pgBackRest archives once Patroni is configured for it', async () => {
  const leader = await findPostgresPrimary(lab);
  await atLength(leader, pgBackRest(15, 'stanza-create'));
  await lab.root(
    leader,
    `${patronictl} edit-config --force -p archive_mode=on -p 'archive_command=pgbackrest --stanza=shop --pg1-path=$PWD archive-push %p'`,
  );
  // The command skips a member that has not yet noticed the new value.
  const restart = `${patronictl} restart postgres --pending --force`;
  await expect
    .poll(status, { timeout: 60_000, interval: 1_000 })
    .toMatch(new RegExp(`\\S+, \\S+, \\S+ ${phrases.restartPending}.* archive_mode.*"${restart}"`));
  await atLength(leader, restart);
  await expect.poll(status, { timeout: 60_000, interval: 1_000 }).not.toContain(phrases.restartPending);
  await expect
    .poll(status, { timeout: 60_000, interval: 1_000 })
    .toContain(`3 of 3 are ${phrases.healthyMember}`);
  const now = await findPostgresPrimary(lab);
  await archived(now);
  await atLength(now, pgBackRest(15, '--type=full backup'));
}, 900_000);

test('archiving continues through the upgrade to PostgreSQL 17, and both versions can be restored', async () => {
  const first = await newestBackup(await findPostgresPrimary(lab));
  application.begin('orders/');
  let before: readonly string[] = [];
  const onLine = (line: string): void => {
    if (before.length === 0 && line.includes('check-data')) before = [...application.acknowledged];
  };
  const end = await lab.type([v3, 'upgrade'], { env, onLine });
  expect(end.code, end.said).toBe(0);
  await application.stop();
  const leader = await findPostgresPrimary(lab);
  await askPostgres(lab, leader, 'select pg_switch_wal()');
  await expect.poll(status, { timeout: 180_000, interval: 1_000 }).toContain('archive_command = ');
  await atLength(leader, pgBackRest(17, 'stanza-upgrade'));
  await archived(leader);
  expect(await status()).not.toContain('archive_command = ');
  await atLength(leader, pgBackRest(17, '--type=full backup'));
  const late = await application.put('late/1', leader);
  expect(late).toBe('written');
  await archived(leader);
  const second = await newestBackup(leader);
  expect(before.length).toBeGreaterThan(50);
  const old = await restored(leader, 15, first);
  expect(before.filter((key) => !old.has(key))).toEqual([]);
  const all = await restored(leader, 17, second);
  expect([...application.acknowledged, 'late/1'].filter((key) => !all.has(key))).toEqual([]);
}, 1_800_000);
