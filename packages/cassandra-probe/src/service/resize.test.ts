import { createHash, X509Certificate } from 'node:crypto';
import type { ClusterLayout } from '@moult/service';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CqlMember } from '../client/member.js';
import { createStore } from '../test-support/memory-store.js';
import { rebuild } from './rebuild.js';
import { resize } from './resize.js';
import { listReplicaSets, parseInitialSize, ringPlace } from './ring-place.js';
import { ensureSecrets, initialSize } from './secrets.js';

const createNode = (at: number) => ({
  name: `db-${at + 1}`,
  zone: `zone-${at % 3}`,
  serviceAddress: `10.0.0.${at + 1}`,
});

function createLayout(length: number): ClusterLayout {
  return { environment: 'prod', cluster: 'db', nodes: Array.from({ length }, (_, at) => createNode(at)) };
}

async function createSecrets(size: number, preset?: number) {
  const values = new Map<string, string>();
  const stores = { nodes: createStore(values), operators: createStore() };
  if (preset !== undefined) await initialSize.preset(stores.nodes, preset);
  await ensureSecrets(stores.nodes, createLayout(size), Date.now(), stores as never);
  const fit = (from: number, to: number) =>
    resize.fitSecrets(stores, { layout: createLayout(to), from, now: Date.now() });
  return { values, stores, fit };
}

/** Each node's part of a ring of only these nodes, where 1 is an equal share. */
function measureShares(places: readonly string[]) {
  const ring = places
    .flatMap((place, at) =>
      (JSON.parse(place) as { tokens: string[] }).tokens.map((token) => ({
        at,
        token: Number(token) / 2 ** 64,
      })),
    )
    .toSorted((one, other) => one.token - other.token);
  const sizes = ring.map(({ at, token }, index) => ({
    at,
    size: (token - (ring.at(index - 1)?.token ?? 0) + 1) % 1,
  }));
  return places.map(
    (_, node) => places.length * sizes.reduce((sum, { at, size }) => (at === node ? sum + size : sum), 0),
  );
}

test.each([
  [3, 6],
  [3, 9],
  [3, 12],
  [4, 6],
  [5, 6],
  [6, 9],
  [6, 12],
  [9, 12],
])('a ring that grows from %i to %i nodes is balanced in each rack', (from, to) => {
  const places = Array.from({ length: to }, (_, at) => ringPlace(createLayout(to), at, from));
  expect(parseInitialSize(places[0] ?? '')).toBe(from);
  // The first rack of an uneven ring gets no node.
  for (const rack of from % 3 === 0 ? [0, 1, 2] : [2])
    expect(Math.max(...measureShares(places.filter((_, at) => at % 3 === rack)))).toBeLessThan(1.15);
  // A sentinel needs a primary range.
  expect(Math.min(...measureShares(places))).toBeGreaterThan(0.5);
});

test('the tokens of added nodes never change, because backups depend on them', () => {
  const place = ringPlace(createLayout(12), 11, 3);
  expect(createHash('sha256').update(place).digest('hex').slice(0, 16)).toMatchInlineSnapshot(
    `"7b166b9783754c55"`,
  );
});

test('a grown ring has other replica sets than one that was created at its size', () => {
  const sets = listReplicaSets(createLayout(6).nodes, 3).map((set) => set.join('').replaceAll('db-', ''));
  expect(sets.toSorted()).toEqual(['162', '243', '351', '435', '516', '624']);
});

test('added nodes get certificates of the same CA, and an abort leaves the secrets as they were', async () => {
  const { values, fit } = await createSecrets(3);
  const before = new Map(values);
  await fit(3, 6);
  const added = new X509Certificate(values.get('server-db-6') ?? '');
  expect(added.verify(new X509Certificate(before.get('ca') ?? '').publicKey)).toBe(true);
  expect(added.checkIP('10.0.0.6')).toBeDefined();
  await fit(3, 3);
  expect(values).toEqual(before);
});

test('a cluster that is created for a restore has the tokens of the grown one', async () => {
  const [grown, restored] = [await createSecrets(3), await createSecrets(9, 3)];
  await grown.fit(3, 6);
  await initialSize.preset(grown.stores.nodes, 6);
  await grown.fit(6, 9);
  const names = ['addresses', ...createLayout(9).nodes.map(({ name }) => `ring-${name}`)];
  expect(await restored.stores.nodes.read(names)).toEqual(await grown.stores.nodes.read(names));
});

test('shrinking, uneven racks and growth without the key of the CA are refused', async () => {
  const { stores } = await createSecrets(6);
  const check = async (to: number, operators = stores.operators) =>
    (await resize.check({ ...stores, operators }, createLayout(6), to)).join();
  expect(await check(9)).toBe('');
  expect(await check(3)).toContain('cannot shrink');
  expect(await check(8)).toContain('multiple of 3');
  expect(await check(9, createStore())).toContain('renew-certificates');
});

/** Three peers whose repair is running. `tokens` are those that they list for the fourth node. */
function createPeers(tokens: readonly string[], down: readonly string[] = []) {
  const rows: Record<string, object[]> = {
    'system.local': [{ release_version: '5.0.9', tokens: [] }],
    'system.peers_v2': [{ peer: '10.0.0.4', tokens }],
  };
  const spy = vi.spyOn(CqlMember.prototype, 'run').mockImplementation(function (this: CqlMember, { name }) {
    return down.includes(this.node) ? Promise.reject(new Error('down')) : Promise.resolve(rows[name] ?? []);
  });
  onTestFinished(() => spy.mockRestore());
  const scripts: string[] = [];
  const connection = {
    nodes: ['db-1', 'db-2', 'db-3'],
    secrets: () => Promise.resolve(new Map([['addresses', '10.0.0.4 db-4']])),
    run: (_node: string, { text }: { text: string }) => {
      scripts.push(text);
      return Promise.resolve({
        code: text.includes('moult-repair') ? 1 : 0,
        stdout: '',
        stderr: 'repairing',
      });
    },
  };
  return { scripts, context: { connection: connection as never, node: createNode(3) } };
}

test('the fourth node waits for a repair of the first three', async () => {
  await expect(resize.add?.(createPeers([]).context)).rejects.toThrow('db-1: repairing');
});

test('a node that owns ranges is never removed, and is replaced if it starts again without data', async () => {
  const { context, scripts } = createPeers(['1']);
  await expect(resize.remove(context)).rejects.toThrow('has joined the ring');
  await resize.add?.(context);
  expect(scripts.join()).not.toContain('systemctl stop');
  expect(scripts.at(-1)).toContain(" replace'");
});

test('a node outside the ring is removed while one peer is down, but not while most are', async () => {
  await expect(resize.remove(createPeers([], ['db-1']).context)).resolves.toBeUndefined();
  await expect(resize.remove(createPeers([], ['db-1', 'db-2']).context)).rejects.toThrow('too few peers');
});

test.each([
  ['replace', ['1']],
  ['bootstrap', []],
])('a rebuild uses the mode %s for a node with the tokens %j', async (mode, tokens) => {
  const { context, scripts } = createPeers(tokens);
  Object.assign(context.connection, { nodes: ['db-1', 'db-2', 'db-3', 'db-5'] });
  await rebuild.add?.(context);
  expect(scripts.at(-1)).toContain(` ${mode}'`);
});
