import { expect, test } from 'vitest';
import type { MemberSlots } from '../client/logical-slots.js';
import { fakeCluster, type FakeOptions } from '../test-support/fake-cluster.js';
import { factsOf } from '../test-support/observations.js';
import { declaringFeed, feed } from '../test-support/slots.js';

/** Observes three members that each have the slot `feed`, unless `change` says otherwise. */
function observe(options: FakeOptions, change: (node: string) => Partial<MemberSlots> = () => ({})) {
  const readSlots = (node: string) => ({
    slots: [feed],
    sendsFeedback: true,
    fetchesFiles: true,
    ...change(node),
  });
  return fakeCluster({
    ...options,
    settings: { ...factsOf('pg-1').settings, ...options.settings },
    facts: (node) => {
      const facts = factsOf(node);
      const logicalSlots = readSlots(node).slots.map(({ name }) => name);
      return { ...facts, database: { ...facts.database, logicalSlots } };
    },
    client: (node) => ({ logicalSlots: () => Promise.resolve(readSlots(node)) }),
  }).driver.look(['pg-1', 'pg-2', 'pg-3']);
}

const declared = { settings: declaringFeed };

test.each([
  [{}],
  [{ slots: { feed: { database: 'shop', plugin: 'wal2json' } } }],
  [{ slots: { feed: { type: 'physical' } } }],
  [{ ...declaringFeed, postgresql: { use_slots: false } }],
  [{ ignore_slots: [{ name: 'feed' }] }],
])('a slot that Patroni does not copy is at risk with %j', async (settings) => {
  const { atRisk = [], cautions } = await observe({ settings });
  expect(atRisk.filter(({ lostBy }) => lostBy === undefined)).toMatchObject([{ name: 'feed' }]);
  expect(cautions).toEqual([expect.stringContaining('feed: {"database":"shop","plugin":"pgoutput"}')]);
});

test('a declared slot is lost only by a major upgrade', async () => {
  expect(await observe(declared)).toMatchObject({
    atRisk: [{ name: 'feed', lostBy: 'conversion' }],
    cautions: [],
  });
});

test('a declared slot is at risk while a standby sends no feedback', async () => {
  const { atRisk } = await observe(declared, (node) => ({ sendsFeedback: node !== 'pg-3' }));
  expect(atRisk?.[0]?.says).toContain(
    `hot_standby_feedback is off on pg-3. Turn it on with "sudo -u postgres psql -h /run/postgres -c 'ALTER SYSTEM RESET hot_standby_feedback' -c 'SELECT pg_reload_conf()'" there.`,
  );
});

test("an adopted cluster's undeclared slot is at risk, and the advice fits its owner's tools", async () => {
  expect((await observe({ adopted: true })).atRisk).toEqual([
    { name: 'feed', says: expect.stringContaining('patronictl edit-config') as string },
  ]);
  const kept = await observe({ ...declared, adopted: true }, () => ({ fetchesFiles: false }));
  expect(kept.atRisk).toMatchObject([{ lostBy: 'conversion' }]);
  expect(kept.cautions?.join()).not.toContain('build --refresh');
});

test.each<[string, (node: string) => Partial<MemberSlots>]>([
  ['feed is invalid', () => ({ slots: [{ ...feed, isInvalid: true }] })],
  [
    'retains 95 MB of WAL, and is invalidated after 1 MB more',
    () => ({ slots: [{ ...feed, restart: 0, safeBytes: 2 ** 20 }] }),
  ],
  ['no valid copy on pg-2,', (node) => (node === 'pg-2' ? { slots: [] } : {})],
  ['build --refresh', () => ({ fetchesFiles: false })],
])('an observation warns: %s', async (warning, change) => {
  expect((await observe(declared, change)).cautions).toEqual([expect.stringContaining(warning)]);
});

const hour = 3_600;

test.each([
  ['is a twentieth behind on a busy primary', 19, hour, []],
  ['is a fifth behind, with a day left', 4, 24 * hour, [['warning', 24 * hour]]],
  ['is a fifth behind, with a week left', 4, 168 * hour, []],
  ['is half behind, with a week left', 1, 168 * hour, [['warning', 168 * hour]]],
  ['is half behind, with six hours left', 1, 6 * hour, [['critical', 6 * hour]]],
])('the alerts for a slot that %s', async (_, times, seconds, expected) => {
  const safeBytes = times * factsOf('pg-1').database.position;
  const { alerts = [] } = await observe(declared, () => ({
    slots: [{ ...feed, restart: 0, safeBytes }],
    walBytesPerSecond: safeBytes / seconds,
  }));
  expect(alerts.map(({ severity, secondsLeft }) => [severity, secondsLeft])).toEqual(expected);
});
