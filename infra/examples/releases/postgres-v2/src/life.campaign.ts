import {
  Application,
  askPostgres,
  expectHalt,
  Laboratory,
  findPostgresPrimary,
  phrases,
  postgresSettings,
  scripts,
  observePostgres,
  writeToPostgres,
} from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { postgres } from '@moult/postgres-probe/service';
import { afterAll, beforeAll, expect, test } from 'vitest';

const { v1, v2 } = scripts.postgres;

const env = { MOULT_SETTINGS: postgresSettings };

const values: ReadonlyMap<string, string> = new Map(
  Array.from({ length: 50 }, (_, at) => [`kept/${String(at)}`, `value ${String(at)}`]),
);

let lab: Laboratory;
let application: Application;

beforeAll(async () => {
  lab = await Laboratory.open(postgres, Math.floor(Math.random() * 1_000));
  application = new Application(lab, writeToPostgres);
}, 1_200_000);

afterAll(async () => {
  await application.stop();
  await lab[Symbol.asyncDispose]();
});

const seen = (keys?: readonly string[]) => observePostgres(lab, keys);
const all = (version: string) => Array.from({ length: 3 }, () => [version, []]);

test('a cluster of PostgreSQL 15.18 is created by the command', async () => {
  const end = await lab.type([v1, 'create'], { env });
  expect(end.said).toContain(phrases.valueVerified);
  expect(end.code, end.said).toBe(0);
  await using opened = await lab.openForObservation();
  await clusterValues(postgres, opened.reach).write(values);
  expect(await clusterValues(postgres, opened.reach).missing(values)).toEqual([]);
  // Create an index that the amcheck extension of PostgreSQL 15.20 cannot verify.
  const leader = await findPostgresPrimary(lab);
  await askPostgres(
    lab,
    leader,
    `create table countries (code char(2) primary key); insert into countries values ('de'), ('FR'), ('it')`,
  );
  expect(await seen()).toEqual(all('15.18'));
}, 600_000);

test('an application keeps writing while the operating system and minor version are upgraded and rolled back', async () => {
  application.begin('orders/');
  const up = await lab.type([v2, 'upgrade'], { env });
  expect(up.code, up.said).toBe(0);
  await lab.expectConverged(env);
  expect(await seen()).toEqual(all('15.20'));
  const back = await lab.type([v2, 'rollback'], { env });
  expect(back.code, back.said).toBe(0);
  await application.stop();
  expect(application.acknowledged.length).toBeGreaterThan(100);
  expect([...application.refusals]).toEqual([]);
  expect(await seen([...application.acknowledged, ...values.keys()])).toEqual(all('15.18'));
}, 1_800_000);

test('an image whose collation differs from an index’s halts at the first standby, and can be rolled back', async () => {
  const leader = await findPostgresPrimary(lab);
  // Simulate an index that was built under an older locale with another sort order, by building it with the C collation.
  await askPostgres(
    lab,
    leader,
    `create table names (name text collate "C" primary key);
insert into names values ('B'), ('a'), ('C'), ('d');
update pg_index set indcollation = (select oid::text::oidvector from pg_collation where collname = 'en_US.utf8')
where indexrelid = 'names_pkey'::regclass`,
  );
  const halted = await lab.type([v2, 'upgrade'], { env });
  expect(halted.code, halted.said).toBe(3);
  expectHalt(halted, { subject: /^postgres-\d$/, step: 'prove', gate: 'tolerance-restored' });
  expect(halted.said).toMatch(/setting = locales\n +value = .*names_pkey/);
  const versions = (await seen()).map(([version]) => version).sort();
  expect(versions).toEqual(['15.18', '15.18', '15.20']);
  const back = await lab.type([v2, 'rollback'], { env });
  expect(back.code, back.said).toBe(0);
  expect(await seen([...values.keys()])).toEqual(all('15.18'));
}, 1_200_000);

test('destroy with its data leaves nothing', async () => {
  expect((await lab.type([v2, 'destroy', '--yes', '--delete-data'])).code).toBe(0);
  await expect.poll(() => lab.census(), { timeout: 20_000 }).toEqual({});
}, 180_000);
