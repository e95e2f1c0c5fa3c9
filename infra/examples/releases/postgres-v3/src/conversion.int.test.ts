import {
  askPostgres,
  convertData,
  expectReason,
  reinitializeCluster,
  imageStore,
  Laboratory,
  findPostgresPrimary,
  postgresSettings,
  scripts,
  observePostgres,
  writeToPostgres,
  takeBlock,
} from '@moult/laboratory';
import { postgres } from '@moult/postgres-probe/service';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { plant } from './testing/planted.js';

const to = '17.12';

/**
 * The first lines of a wrapper script around PostgreSQL 17's server. They run the real program for every caller except Patroni; pg_upgrade
 * is recognized by its `-b` flag.
 */
const unlessStarted = `case " $* " in
*' -b '* | *' -V '* | *' --describe-config '* | *' -C '* | *' --boot '* | *' --check '* | *' --single '*) exec "$real" "$@" ;;
esac`;

let lab: Laboratory;
/** The leader's node. */
let leader: string;
const written: string[] = [];

async function write(): Promise<void> {
  const key = `order/${String(written.length)}`;
  await vi.waitFor(
    async () => {
      await using opened = await lab.openForObservation();
      await writeToPostgres(opened.reach, { node: await findPostgresPrimary(lab), key });
    },
    { timeout: 60_000, interval: 500 },
  );
  written.push(key);
}

/** Expects that every member still runs 15, has all writes, and accepts more. */
async function expectUnharmed(): Promise<void> {
  await write();
  const all = Array.from({ length: 3 }, () => ['15.20', []]);
  await expect.poll(() => observePostgres(lab, written).catch(String), { timeout: 90_000 }).toEqual(all);
  leader = await findPostgresPrimary(lab);
}

beforeAll(async () => {
  const seed = Number(process.env['MOULT_SEED'] ?? 1);
  process.env['MOULT_CIDR'] = `10.${String(await takeBlock(64, 26))}.0.0/16`;
  lab = await Laboratory.open(postgres, seed, ['images/postgres/v3'], { imageStore });
  const made = await lab.type([scripts.postgres.v3, 'create'], { env: { MOULT_SETTINGS: postgresSettings } });
  expect(made.code, made.said).toBe(0);
  await reinitializeCluster(lab, 15);
  leader = await findPostgresPrimary(lab);
  await write();
}, 900_000);

afterAll(() => lab[Symbol.asyncDispose]());

const check = (): Promise<string> => convertData(lab, leader, ['check', to]);
const patronictl = (...words: readonly string[]): Promise<string> =>
  lab.root(leader, `patronictl -c /run/postgres/patroni.json ${words.join(' ')}`);
const edit = (...settings: readonly string[]): Promise<string> =>
  patronictl('edit-config --force --quiet', ...settings);
/** Waits until a statement on the leader returns the expected value. */
const answers = (statement: string, expected: string): Promise<unknown> =>
  expect.poll(() => askPostgres(lab, leader, statement).catch(String), { timeout: 60_000 }).toBe(expected);

const listStandbys = async (): Promise<readonly string[]> =>
  (await lab.describe()).nodes.flatMap(({ name }) => (name === leader ? [] : [name]));
/** Waits until a member answers queries with this version. */
const expectVersion = (node: string, version: string): Promise<unknown> =>
  expect
    .poll(() => askPostgres(lab, node, 'show server_version').catch(String), { timeout: 60_000 })
    .toContain(version);

test('links that postgres plants lead no start and no rotation to a file of root', async () => {
  const [standby = ''] = await listStandbys();
  const victim = 'stat -c %U:%G:%a /root/victim; cat /root/victim';
  await lab.root(
    standby,
    `echo intact >/root/victim; chmod 600 /root/victim; systemctl stop postgres.service; cd /
sudo -u postgres sh -euc 'for path in /run/postgres/patroni.json /run/postgres/patroni.json.new /var/lib/moult/data/postgres/major.new; do
  ln -sf /root/victim $path; done; rm /var/lib/moult/data/postgres/major'
systemctl start postgres.service`,
  );
  await expectUnharmed();
  const env = { MOULT_SETTINGS: postgresSettings };
  const rotated = await lab.type([scripts.postgres.v3, 'renew-certificates', '--passwords', '--yes'], {
    env,
  });
  expect(rotated.code, rotated.said).toBe(0);
  expect(await lab.root(standby, victim)).toBe('root:root:600\nintact');
  await expectUnharmed();
});

test('data that would be lost is refused, and nothing is stopped', async () => {
  const started = await askPostgres(lab, leader, 'select pg_postmaster_start_time()');
  const elsewhere = '/var/lib/moult/data/postgres/elsewhere';
  for (const { name } of (await lab.describe()).nodes)
    await lab.root(name, `install -d -o postgres -g postgres ${elsewhere}`);
  await askPostgres(lab, leader, `create tablespace other location '${elsewhere}'`);
  expect(await check()).toMatch(/tablespace.*\bother\b/);
  await askPostgres(lab, leader, 'drop tablespace other');
  await askPostgres(
    lab,
    leader,
    `create subscription feed connection 'dbname=orders' publication feed with (connect = false, slot_name = none)`,
  );
  expect(await check()).toMatch(/subscription.*\bfeed\b/);
  await askPostgres(lab, leader, 'drop subscription feed');
  await askPostgres(lab, leader, `alter system set work_mem = '5MB'`);
  expect(await check()).toMatch(/work_mem.*ALTER SYSTEM/);
  await askPostgres(lab, leader, 'alter system reset work_mem');
  expect(await check()).toBe('done');
  expect(await askPostgres(lab, leader, 'select pg_postmaster_start_time()')).toBe(started);
});

test('a logical replication slot is refused', async () => {
  const slots = `select count(*) from pg_replication_slots where slot_name = 'feed'`;
  const slot = { type: 'logical', database: 'postgres', plugin: 'pgoutput' };
  await edit(
    '-p wal_level=logical',
    ...Object.entries(slot).map(([name, value]) => `-s slots.feed.${name}=${value}`),
  );
  await answers(`select setting from pg_file_settings where name = 'wal_level'`, 'logical');
  await patronictl('restart postgres', leader, '--force');
  await answers(slots, '1');
  expect(await check()).toMatch(/slot.*\bfeed\b/);
  await edit('-p wal_level=null -s slots=null');
  await answers(slots, '0');
});

test('settings that PostgreSQL 17 does not start with are refused', async () => {
  // Simulates an extension that exists only for PostgreSQL 15.
  const library = '/usr/lib/postgresql/17/lib/auto_explain.so';
  await lab.root(leader, `mv ${library} /root/`);
  await edit('-p shared_preload_libraries=auto_explain');
  await answers(
    `select setting from pg_file_settings where name = 'shared_preload_libraries'`,
    'auto_explain',
  );
  expect(await check()).toContain('could not access file "auto_explain"');
  await lab.root(leader, `mv /root/auto_explain.so ${library}`);
  expect(await check()).toBe('done');
  await edit('-p shared_preload_libraries=null');
});

test('a standby whose volume has no room for a second copy is refused', async () => {
  const [standby = ''] = await listStandbys();
  const filler = '/var/lib/moult/data/filler';
  await lab.root(
    standby,
    `fallocate -l $(($(df -P --block-size=1 /var/lib/moult/data | awk 'NR == 2 { print $4 }') - 50000000)) ${filler}`,
  );
  expect(await convertData(lab, standby, ['check', to])).toMatch(
    new RegExp(`${standby} .*\\d+ MB.* \\d+ MB`),
  );
  await lab.root(standby, `rm ${filler}`);
  expect(await convertData(lab, standby, ['check', to])).toBe('done');
});

test('if pg_upgrade fails, even with all files linked, PostgreSQL 15 resumes and the error is reported', async () => {
  const script = `"$real" "$@" || exit 1
case "$*" in *--link*) echo 'the disk is on fire'; exit 1 ;; esac`;
  onTestFinished(await plant(lab, { node: leader, program: 'pg_upgrade', script }));
  expect(await convertData(lab, leader, ['convert', to])).toContain('the disk is on fire');
  await expectUnharmed();
});

test('if PostgreSQL 17 does not start on the converted data, 15 resumes automatically', async () => {
  const script = `${unlessStarted}
echo 'FATAL:  no such luck' >&2
exit 1`;
  onTestFinished(await plant(lab, { node: leader, program: 'postgres', script }));
  expect(await convertData(lab, leader, ['convert', to])).toContain('no such luck');
  await expectUnharmed();
});

test('if 17 starts but exits before accepting writes, a standby continues with 15 and this member copies from it', async () => {
  const script = `${unlessStarted}
(while kill -0 $$; do
  if LC_ALL=C \${real%/*}/pg_controldata /var/lib/moult/data/postgres/17 | grep -q 'in archive recovery'; then
    echo 'PANIC:  out of luck'
    kill -9 $$
  fi
  sleep 0.05
done) >&2 &
exec "$real" "$@"`;
  const before = leader;
  onTestFinished(await plant(lab, { node: leader, program: 'postgres', script }));
  expect(await convertData(lab, leader, ['convert', to])).toContain('out of luck');
  await expectUnharmed();
  expect(leader).not.toBe(before);
});

// Safety rule: two versions never accept writes at the same time, whichever member restarts.
test('possible writes of PostgreSQL 17 are discarded only on request, and it never leads again', async () => {
  const before = leader;
  expect(await convertData(lab, before, ['convert', to])).toBe('done');
  const [successor = '', other = ''] = await listStandbys();
  await expectVersion(successor, to);
  for (const node of [successor, before]) await lab.root(node, 'systemctl stop postgres.service');
  await expect
    .poll(() => lab.root(other, '/usr/lib/moult/convert-data undo 2>&1 || :'), { timeout: 60_000 })
    .toContain('sudo /usr/lib/moult/convert-data undo 17');
  // It runs as a unit, because it waits a whole ttl for the stopped members' keys to expire.
  expect(await convertData(lab, other, ['undo', '17'])).toBe('done');
  for (const node of [successor, before]) await lab.root(node, 'systemctl start postgres.service');
  await expectUnharmed();
  expect(leader).toBe(other);
});

// Safety rule: an index in an older ICU's sort order misses rows, and a unique one accepts duplicates.
test('afterwards the same data is converted, with indexes in the order of the new ICU, and copied', async () => {
  // The older ICU sorts the rupee sign before all letters; the new one sorts it as Rs.
  await askPostgres(
    lab,
    leader,
    `create table word (word text collate "und-x-icu" primary key); insert into word values ('₨'), ('a')`,
  );
  expect(await convertData(lab, leader, ['convert', to])).toBe('done');
  const journal = 'journalctl -q -u moult-data-convert -o cat --no-pager';
  expect(await lab.root(leader, journal)).toContain('public.word_pkey');
  const byIndex = `set enable_seqscan = off; select word from word where word = '₨'`;
  expect(await askPostgres(lab, leader, byIndex)).toBe('₨');
  // No command has gone to a standby yet: the first one has followed by itself, and confirms this commit.
  const [successor = '', other = ''] = await listStandbys();
  await write();
  await expectVersion(successor, to);
  await expectVersion(other, '15.20');
  await expect.poll(() => askPostgres(lab, successor, byIndex).catch(String)).toBe('₨');
  for (const name of [other, successor]) expect(await convertData(lab, name, ['copy', to])).toBe('done');
  expect(await observePostgres(lab, written)).toEqual(Array.from({ length: 3 }, () => [to, []]));
});

// Safety rule: a refused upgrade must leave the Terraform stack unchanged.
test('if archiving fails after the conversion, upgrade reports nothing to do, and a replacement is refused before Terraform', async () => {
  await edit('-p archive_mode=on -p archive_command=/bin/false');
  // WAL archiving starts only after a restart, so first wait until the setting is in the configuration file.
  await answers(`select setting::bool from pg_file_settings where name = 'archive_mode'`, 't');
  await patronictl('restart postgres-17 --force');
  await answers('show archive_mode', 'on');
  await write();
  await askPostgres(lab, leader, 'select pg_switch_wal()');
  await answers('select failed_count > 0 from pg_stat_archiver', 't');
  const env = { MOULT_SETTINGS: postgresSettings };
  const archive = /archive_command = [0-9A-F]{24}/;
  const idle = await lab.type([scripts.postgres.v3, 'upgrade'], { env });
  expect(idle.code, idle.said).toBe(0);
  expect(idle.said).toMatch(archive);
  const { launchTemplate } = await lab.describe();
  const refused = await lab.type([scripts.postgres.v3, 'upgrade', '--instance-type', 'm6i.large'], { env });
  expect(refused.code, refused.said).toBe(4);
  expectReason(refused, 'unsafe-setting');
  expect(refused.said).toMatch(archive);
  expect((await lab.describe()).launchTemplate).toEqual(launchTemplate);
});
