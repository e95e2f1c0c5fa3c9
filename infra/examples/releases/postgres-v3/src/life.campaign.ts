import {
  Application,
  expectHalt,
  expectReasons,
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
import { plant } from './testing/planted.js';
import { terminate } from './testing/terminate.js';

const { v2, v3 } = scripts.postgres;

const data = '/var/lib/moult/data/postgres';

const env = { MOULT_SETTINGS: postgresSettings };

let lab: Laboratory;
let application: Application;
/** The keys that were acknowledged before the data conversion from PostgreSQL 15 to 17 started. */
let unconverted: readonly string[] = [];

beforeAll(async () => {
  lab = await Laboratory.open(postgres, Math.floor(Math.random() * 1_000), ['images/postgres/v3']);
  application = new Application(lab, writeToPostgres);
}, 1_200_000);

afterAll(async () => {
  await application.stop();
  await lab[Symbol.asyncDispose]();
});

const seen = (keys?: readonly string[]) => observePostgres(lab, keys);
const all = (version: string) => Array.from({ length: 3 }, () => [version, []]);

test('an application writes while its cluster goes from PostgreSQL 15 to 17', async () => {
  const made = await lab.type([v2, 'create'], { env });
  expect(made.code, made.said).toBe(0);
  expect(await seen()).toEqual(all('15.20'));
  application.begin('orders/');
  const onLine = (line: string): void => {
    if (/check-data .*✓/.test(line)) unconverted = [...application.acknowledged];
  };
  const up = await lab.type([v3, 'upgrade'], { env, onLine });
  expect(up.code, up.said).toBe(0);
  expect(up.said).toContain(phrases.conversionDowntime);
  await application.stop();
  await lab.expectConverged(env);
  expect([...application.refusals]).toEqual([]);
  expect(application.acknowledged.length).toBeGreaterThan(100);
  expect(await seen(application.acknowledged)).toEqual(all('17.12'));
}, 1_800_000);

test('a rollback needs confirmation, keeps all writes from before the conversion, and allows another upgrade', async () => {
  const before = [...application.acknowledged];
  await using opened = await lab.openForObservation();
  await clusterValues(postgres, opened.reach).write(new Map([['late/1', 'on 17']]));
  const asked = await lab.type([v3, 'rollback'], { env });
  expect(asked.code, asked.said).toBe(1);
  expectReasons(asked, ['confirmation-required']);
  expect(asked.said).toContain(phrases.rollbackLosesWrites);
  expect(await seen(['late/1'])).toEqual(all('17.12'));
  const back = await lab.type([v3, 'rollback', '--yes'], { env });
  expect(back.code, back.said).toBe(0);
  const [[version, lost], ...others] = (await seen(before)) as [[string, readonly string[]]];
  expect(others).toEqual([
    [version, lost],
    [version, lost],
  ]);
  expect(version).toBe('15.20');
  // The rollback to PostgreSQL 15 may lose only the writes that were made after the data was converted to 17.
  expect(unconverted.length).toBeGreaterThan(50);
  expect(lost.length).toBeLessThanOrEqual(before.length - unconverted.length);
  expect(lost).toEqual(before.slice(before.length - lost.length));
  expect(await seen(['late/1'])).toEqual(all('15.20').map(([version]) => [version, ['late/1']]));
  const again = await lab.type([v3, 'upgrade'], { env });
  expect(again.code, again.said).toBe(0);
  expect(await seen(before.slice(0, before.length - lost.length))).toEqual(all('17.12'));
}, 1_800_000);

/** The primary, the only node that keeps the data of PostgreSQL 15, and the standby that was converted in place. */
async function findRoles() {
  const leader = await findPostgresPrimary(lab);
  const standbys = (await lab.describe()).nodes.map(({ name }) => name).filter((name) => name !== leader);
  const keepsOldData = `[ -e ${data}/15/global/pg_control ] && echo yes || echo no`;
  const answers = await Promise.all(standbys.map((node) => lab.root(node, keepsOldData)));
  expect([...answers].sort()).toEqual(['no', 'yes']);
  return {
    leader,
    keeper: standbys[answers.indexOf('yes')] ?? '',
    successor: standbys[answers.indexOf('no')] ?? '',
  };
}

/** Signals that a program has begun, and holds it until the test lets it go on. */
const held = `touch /run/postgres/at-work
while [ ! -e /run/postgres/go-on ]; do sleep 0.2; done
exec "$real" "$@"`;

/** Fails with the command's output if that ends first. */
async function waitUntilHeld(node: string, command: Promise<{ readonly said: string }>): Promise<void> {
  let output: string | undefined;
  void command.then(({ said }) => (output = said));
  const read = () => lab.root(node, 'rm /run/postgres/at-work && echo held').catch(() => output);
  await expect.poll(async () => (output ??= await read()), { timeout: 180_000 }).toBeDefined();
  expect(output).toBe('held');
}

test('a rollback that loses the only old data before it is in use can be undone', async () => {
  const { leader, keeper } = await findRoles();
  const script = `case "$*" in *stop) ;; *) exec "$real" "$@" ;; esac\n${held}`;
  const mend = await plant(lab, { node: leader, program: 'pg_ctl', script });
  const rollback = lab.type([v3, 'rollback', '--yes'], { env });
  await waitUntilHeld(leader, rollback);
  await terminate(lab, keeper);
  await lab.root(leader, 'touch /run/postgres/go-on');
  await expect.poll(() => lab.root(leader, `cat ${data}/major`), { timeout: 60_000 }).toBe('15');
  await mend();
  await lab.root(leader, 'rm /run/postgres/go-on');
  await lab.root(leader, '/usr/lib/moult/convert-data undo 15');
  expectHalt(await rollback, { subject: /^cluster/, step: 'restore-data' });
  const aborted = await lab.type([v3, 'abort', '--because', 'the keeper is terminated'], { env });
  expect(aborted.code, aborted.said).toBe(3);
  const repaired = await lab.type([v3, 'replace', keeper, '--yes'], { env });
  expect(repaired.code, repaired.said).toBe(0);
  expect(await seen(unconverted)).toEqual(all('17.12'));
}, 1_800_000);

test('a rollback replaces the instance with the only old data if it is terminated while the others copy', async () => {
  const { leader, keeper, successor } = await findRoles();
  for (const node of [leader, successor])
    await plant(lab, { node, program: 'pg_basebackup', script: held, major: 15 });
  const rollback = lab.type([v3, 'rollback', '--yes'], { env });
  await waitUntilHeld(leader, rollback);
  await terminate(lab, keeper);
  for (const node of [leader, successor]) await lab.root(node, 'touch /run/postgres/go-on');
  const end = await rollback;
  expect(end.code, end.said).toBe(0);
  expect(await seen(unconverted)).toEqual(all('15.20'));
}, 1_800_000);

test('destroy with its data leaves nothing', async () => {
  expect((await lab.type([v3, 'destroy', '--yes', '--delete-data'])).code).toBe(0);
  await expect.poll(() => lab.census(), { timeout: 20_000 }).toEqual({});
}, 180_000);
