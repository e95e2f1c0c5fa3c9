import { expectHalt, expectReason } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { type Ended, OwnersCluster } from './owners-cluster.js';
import { setUpPatroni } from './patroni/patroni-cluster.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);

const library = '/usr/lib/postgresql/15/lib/hstore.so';

/** PostgreSQL records glibc's version for every locale except C. */
const addLocale = 'cp -rT /usr/lib/locale/C.utf8 /usr/lib/locale/en_US.utf8';

/** An image without hstore, whose glibc reports another version, as that of a newer operating system would. */
const imageScript = String.raw`${addLocale}
mv ${library} /root/
LC_ALL=C sed -i 's/\([^_]\)2\.36\x00/\12.99\x00/g' /usr/lib/*-linux-gnu/libc.so.6
for unit in etcd patroni; do
  mkdir /etc/systemd/system/$unit.service.d
  printf '[Unit]\nConditionPathIsMountPoint=/data\nConditionPathExists=!/data/.moult-files\n' >/etc/systemd/system/$unit.service.d/data.conf
done`;

/** How long each index takes to check (s). The last one outlasts the leases of both killed runs, and then the deadline of `prove`. */
const durations = [1, 14, 15, 16, 150];

/** Indexes whose expression logs each check on a standby, and then works for its duration. Their tables grow in the order of the check. */
const slowIndexes = `begin;
create function slow(word text, seconds int) returns text immutable language plpgsql as $$
declare ends timestamptz := clock_timestamp() + seconds * interval '1 s';
begin
  if word <> '1' or not pg_is_in_recovery() then return word; end if;
  raise log 'index read: %', seconds;
  while clock_timestamp() < ends loop perform pg_sleep(0.3), count(*) from generate_series(1, 300000); end loop;
  return word;
end $$;
${durations
  .map(String)
  .map(
    (seconds) => `create table words_${seconds} as select generate_series(1, ${seconds}000)::text as word;
    create index on words_${seconds} (slow(word, ${seconds}));`,
  )
  .join('\n')}
commit;`;

function onPrimary(database: string, statements: string): string {
  return `sql() { runuser -u postgres -- /usr/lib/postgresql/15/bin/psql -h /tmp -At -v ON_ERROR_STOP=1 "$@"; }
[ "$(sql -c 'select pg_is_in_recovery()')" = t ] || sql -d '${database}' <<'SQL'\n${statements}\nSQL`;
}

const onCanary = (script: string): string => `[ ! -e /root/hstore.so ] || { ${script}; }`;

const settings = { leaseMs: 30_000, callMs: 15_000, canaryBakeMs: 10_000, deadlinesMs: { prove: 60_000 } };

test('a PostgreSQL canary halts without an extension, and its index check survives two kills and its deadline', async () => {
  await using owner = await OwnersCluster.make('patroni', say);
  const image = await owner.derive(owner.images.v2, 'patroni-lacking', imageScript);
  await owner.onNodes(addLocale);
  const { variables, member } = await setUpPatroni(owner);
  const clients = Object.values(await owner.nodes()).map(({ address }) => member(address));
  const statuses = () => Promise.all(clients.map((client) => client.status({ deadlineMs: 10_000 })));
  const streaming = async (): Promise<readonly string[]> =>
    (await statuses())
      .flatMap(({ receiver, version }) => (receiver?.status === 'streaming' ? version : []))
      .sort();
  await expect.poll(streaming, { timeout: 180_000, interval: 2_000 }).toEqual(['15.18', '15.18']);
  const primary = clients[(await statuses()).findIndex(({ recovering }) => !recovering)];
  await owner.onNodes(
    onPrimary(
      'postgres',
      `create extension amcheck; create database "Our shop" template template0 locale 'en_US.utf8'`,
    ),
  );
  await owner.onNodes(onPrimary('Our shop', 'create extension hstore; create extension amcheck'));
  const moult = async (line: string, code: number | undefined, stopAt?: RegExp): Promise<Ended> => {
    const ended = await owner.moult(
      line.split(' '),
      (said, stop) => {
        say(said);
        if (stopAt?.test(said) === true) stop(code === undefined ? 'SIGKILL' : 'SIGINT');
      },
      { ...variables, MOULT_SETTINGS: JSON.stringify(settings) },
    );
    expect(ended.code, ended.said).toBe(code);
    return ended;
  };
  await moult(
    'adopt db --service postgres --tag Role=patroni --reached-at private --terraform ignores-ami --yes',
    0,
  );

  const halted = await moult(`cluster upgrade db --image ${image} --service-version 15.20`, 3);
  expectHalt(halted, { step: 'prove', cause: 'check-failed', gate: 'image-fits-data' });
  expect(halted.said).toMatch(/\$libdir\/hstore.*Our shop/);
  await expect.poll(streaming, { timeout: 30_000 }).toEqual(['15.18', '15.20']);
  expect(await primary?.writeKeyOnce({ key: 'halted', value: 'served' })).toMatchObject({ value: 'served' });

  await owner.onNodes(onPrimary('Our shop', slowIndexes));
  await owner.onNodes(onCanary(`cp /root/hstore.so ${library}`));
  const resume = 'cluster resume db --because installed';
  expectReason(await moult(`${resume} --deadline prove=3h`, 4), 'unsafe-setting');
  await moult(`${resume} --deadline prove=65s`, undefined, /words_\d\d/);
  await moult(resume, undefined, /words_\d\d/);
  await moult(resume, 130, /prove +✓/);
  const reads = `reads=$(journalctl -u patroni -o cat | sed -n 's/.*index read: //p' | xargs); echo "$reads" >&2`;
  await owner.onNodes(onCanary(`${reads}; [ "$reads" = '${durations.join(' ')}' ]`));
  expect((await moult('cluster journal db --json', 0)).data).toContain('"deadlinesMs":{"prove":65000}');

  await owner.onNodes(onCanary(`rm ${library}`));
  await moult('cluster pause db --because lacking', 0);
  await moult('cluster rollback db', 0);
  expect(await streaming()).toEqual(['15.18', '15.18']);
}, 2_400_000);
