import {
  Application,
  askPostgres,
  expectHalt,
  Laboratory,
  findPostgresPrimary,
  postgresSettings,
  scripts,
  writeToPostgres,
} from '@moult/laboratory';
import { postgres } from '@moult/postgres-probe/service';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';

const { v1, v2, v3 } = scripts.postgres;
const env = { MOULT_SETTINGS: postgresSettings };

/** PostgreSQL's folder on the data volume, which outlives the instance. */
const folder = '/var/lib/moult/data/postgres';

/** The archive command, which PostgreSQL runs in its data directory. It never overwrites an archived file with different contents. */
const archive = `set -eu
[ ! -e ${folder}/archive.broken ]
to=$(cat ${folder}/archive.bucket)/$(cat PG_VERSION)/$2
found=$(mktemp)
trap 'rm -f "$found"' EXIT
if curl -sf -K ${folder}/archive.login -o "$found" "$to"; then cmp "$1" "$found"; exit; fi
curl -sf -K ${folder}/archive.login -T "$1" "$to"`;

let lab: Laboratory;
let application: Application;

const nodes = async (): Promise<readonly string[]> => (await lab.describe()).nodes.map(({ name }) => name);
const everywhere = async (command: string): Promise<void> => {
  for (const node of await nodes()) await lab.root(node, command);
};

/** The names of the WAL files archived so far. */
async function archived(major: number): Promise<readonly string[]> {
  const prefix = `archive/${String(major)}/`;
  const names = await lab.objectNames();
  return names.flatMap((name) => (name.startsWith(prefix) ? [name.slice(prefix.length)] : [])).sort();
}

beforeAll(async () => {
  lab = await Laboratory.open(postgres, Math.floor(Math.random() * 1_000), ['images/postgres/v3']);
  application = new Application(lab, writeToPostgres);
  const made = await lab.type([v1, 'create'], { env });
  expect(made.code, made.said).toBe(0);
  const { accessKeyId, secretAccessKey } = lab.cloud.credentials;
  await everywhere(`cd ${folder}
cat >archive <<'ARCHIVE'
${archive}
ARCHIVE
cat >archive.login <<'LOGIN'
user = "${accessKeyId}:${secretAccessKey}"
aws-sigv4 = "aws:amz:${lab.cloud.region}:s3"
LOGIN
echo "$(sed -n 's/^AWS_ENDPOINT_URL=//p' /etc/environment)/${lab.bucket}/archive" >archive.bucket
chown postgres:postgres archive*
chmod 600 archive.login`);
  const leader = await findPostgresPrimary(lab);
  await lab.root(
    leader,
    `patronictl -c /run/postgres/patroni.json edit-config --force --quiet -p archive_mode=on \\
  -p 'archive_command=sh ${folder}/archive %p %f'`,
  );
  // WAL archiving starts only after a restart, so first wait until the setting is in the configuration file. Patroni writes "on" as True.
  const isRead = `select count(*) from pg_file_settings where name = 'archive_mode' and setting::boolean`;
  await vi.waitFor(async () => expect(await askPostgres(lab, leader, isRead)).toBe('1'), {
    timeout: 60_000,
    interval: 500,
  });
  await lab.root(leader, 'patronictl -c /run/postgres/patroni.json restart postgres --force');
}, 1_200_000);

afterAll(async () => {
  await application.stop();
  await lab[Symbol.asyncDispose]();
});

test('a failing archive halts an upgrade before the next node, and it resumes once that is fixed', async () => {
  const leader = await findPostgresPrimary(lab);
  await expect.poll(() => askPostgres(lab, leader, 'show archive_mode'), { timeout: 60_000 }).toBe('on');
  await lab.root(
    leader,
    // Copy the data as a standby does: over the network, with the replication user.
    `set -e
cd /var/tmp
own=/run/postgres/patroni.json
export PGUSER=$(jq -r .postgresql.authentication.replication.username $own)
export PGPASSWORD=$(jq -r .postgresql.authentication.replication.password $own)
export PGHOST=$(jq -r '.postgresql.connect_address | split(":")[0]' $own)
sudo --preserve-env=PGUSER,PGPASSWORD,PGHOST -u postgres /usr/lib/postgresql/15/bin/pg_basebackup -D base -Ft -z -X none --checkpoint=fast >&2
curl -sf -K ${folder}/archive.login -T base/base.tar.gz "$(cat ${folder}/archive.bucket)/base.tar.gz"`,
  );
  application.begin('archived/');
  let isBroken: Promise<unknown> | undefined;
  // Only the leader archives WAL. It is replaced last, so its volume is available while the other members are down.
  const breakArchive = async (): Promise<void> => {
    const node = await findPostgresPrimary(lab);
    await lab.root(node, `touch ${folder}/archive.broken`);
    await askPostgres(lab, node, 'select pg_switch_wal()');
  };
  const onLine = (line: string): void => {
    if (/postgres-\d +prove +✓/.test(line)) isBroken ??= breakArchive();
  };
  const halted = await lab.type([v2, 'upgrade'], { env, onLine });
  await isBroken;
  expect(halted.code, halted.said).toBe(3);
  expectHalt(halted, { cause: 'check-failed', gate: 'settings-safe' });
  expect(halted.said).toMatch(/archive_command = [0-9A-F]{24}/);
  await everywhere(`rm -f ${folder}/archive.broken`);
  const failed = `select count(*) from pg_stat_archiver where last_failed_time > coalesce(last_archived_time, '-infinity')`;
  const now = await findPostgresPrimary(lab);
  await expect.poll(() => askPostgres(lab, now, failed), { timeout: 120_000 }).toBe('0');
  const end = await lab.type([v2, 'resume', '--because', 'the archive is back'], { env });
  expect(end.code, end.said).toBe(0);
  await application.stop();
}, 1_800_000);

test('the archive has every commit of PostgreSQL 15 after the upgrade to 17, and continues with 17', async () => {
  const end = await lab.type([v3, 'upgrade'], { env });
  expect(end.code, end.said).toBe(0);
  const leader = await findPostgresPrimary(lab);
  await askPostgres(lab, leader, 'select pg_switch_wal()');
  await expect
    .poll(() => archived(17), { timeout: 120_000 })
    .toContainEqual(expect.stringMatching(/^[0-9A-F]{24}$/));
  const restored = await lab.root(
    leader,
    `install -d -o postgres -m 700 /var/tmp/restored /var/tmp/restored/run && cd /var/tmp/restored
get="curl -sf -K ${folder}/archive.login $(cat ${folder}/archive.bucket)"
$get/base.tar.gz | sudo -u postgres tar xz
sudo -u postgres touch recovery.signal
programs=/usr/lib/postgresql/15/bin
sudo -u postgres $programs/pg_ctl -D . -w -t 25 -l run/log -o "-c listen_addresses= -c unix_socket_directories=$PWD/run \\
  -c ssl=off -c archive_mode=off -c synchronous_standby_names= -c restore_command='$get/15/%f -o %p'" start >/dev/null || { tail run/log >&2; exit 1; }
until [ "$(sudo -u postgres psql -X -At -h $PWD/run -c 'select pg_is_in_recovery()' postgres)" = f ]; do sleep 0.2; done
sudo -u postgres psql -X -At -h $PWD/run -c "select key from moult.keys" postgres
sudo -u postgres $programs/pg_ctl -D . -m immediate stop >/dev/null`,
  );
  expect(application.acknowledged.length).toBeGreaterThan(50);
  const found = new Set(restored.split('\n'));
  expect(application.acknowledged.filter((key) => !found.has(key))).toEqual([]);
}, 1_800_000);
