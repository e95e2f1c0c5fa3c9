import { ClusterSecrets } from '@moult/aws/internal';
import { etcd } from '@moult/etcd-probe/service';
import { connectToEtcd } from '@moult/etcd-probe/internal';
import { Laboratory, phrases, scripts, type CommandEnd } from '@moult/laboratory';
import type { ObservedCluster } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ByHand } from './testing/by-hand.js';
import { OwnClient } from './testing/own-client.js';

const { v2 } = scripts.etcd;
const nodes = ['etcd-1', 'etcd-2', 'etcd-3'];
const names = [
  'client-ca',
  'operator',
  'peer-ca',
  ...nodes.flatMap((node) => [`peer-${node}`, `server-${node}`]),
].sort();

let lab: Laboratory;
let hand: ByHand;
let client: OwnClient;
let secrets: ClusterSecrets;
/** The certificates that the cluster was created with. */
let old: ReadonlyMap<string, string>;

beforeAll(async () => {
  lab = await Laboratory.open(etcd, Math.floor(Math.random() * 1_000));
  hand = new ByHand(lab);
  secrets = new ClusterSecrets(lab.clients.ssm, { environment: 'dev', cluster: 'etcd' });
  const created = await lab.type([v2, 'create']);
  if (created.code !== 0) throw new Error(created.said);
  old = await secrets.read(await secrets.list());
  client = new OwnClient(lab);
}, 600_000);

afterAll(async () => {
  try {
    await client.stop();
  } finally {
    await lab[Symbol.asyncDispose]();
  }
});

/** Runs the certificate rotation, and kills it at the first matching output line after it has recorded the given stage. */
function renewal(stage: string, moment: RegExp): Promise<CommandEnd> {
  let isStored = false;
  return lab.type([v2, 'renew-certificates'], {
    onLine: (line, child) => {
      isStored ||= line.includes(stage);
      if (isStored && moment.test(line)) child.kill('SIGKILL');
    },
  });
}

/** Each member's response to a client with these certificates. */
async function answers(authority: string, own: string): Promise<readonly string[]> {
  await using opened: ObservedCluster = await lab.openForObservation();
  const reach = {
    ...opened.reach,
    secrets: () =>
      Promise.resolve(
        new Map([
          ['client-ca', authority],
          ['operator', own],
        ]),
      ),
  };
  const asked = nodes.map(async (node) => {
    const member = await connectToEtcd(reach, node);
    return await member.status().then(
      () => 'answers',
      () => 'refuses',
    );
  });
  return await Promise.all(asked);
}

const all = (what: string): readonly string[] => nodes.map(() => what);

test('a rotation that is killed in the first stage can be undone, which restores the old certificates', async () => {
  expect((await renewal(phrases.bothAuthoritiesTrusted, /take-down .*✓/)).code).toBeNull();
  const status = await lab.type([v2, 'status']);
  expect(status.said).toContain(phrases.renewalUnfinished);
  const end = await lab.type([v2, 'renew-certificates', '--undo']);
  expect(end.code, end.said).toBe(0);
  expect(await secrets.read(await secrets.list())).toEqual(old);
}, 900_000);

test('a rotation that is killed in the second stage resumes, and an upgrade in between breaks nothing', async () => {
  expect((await renewal(phrases.newCertificatesInUse, /retire-old .*✓/)).code).toBeNull();
  const upgraded = await lab.type([v2, 'upgrade']);
  expect(upgraded.code, upgraded.said).toBe(0);
  const end = await lab.type([v2, 'renew-certificates']);
  expect(end.said).toContain(phrases.renewalDone);
  expect(end.code, end.said).toBe(0);
}, 1_500_000);

test('every member refuses certificates of the old CAs and accepts the new ones', async () => {
  expect(await secrets.list()).toEqual(names);
  const now = await secrets.read(names);
  for (const name of names) expect(now.get(name), name).not.toBe(old.get(name));
  const [authority = '', operator = ''] = [now.get('client-ca'), now.get('operator')];
  expect(await answers(authority, operator)).toEqual(all('answers'));
  expect(await answers(authority, old.get('operator') ?? '')).toEqual(all('refuses'));
  // The CA bundle from before the rotation has the operator's CA and the applications' CA. The latter signs the members' new certificates,
  // so that applications keep working.
  const [operatorCa = '', applicationCa = ''] = (old.get('client-ca') ?? '').split(/(?=-----BEGIN)/);
  expect(await answers(operatorCa, operator)).toEqual(all('refuses'));
  expect(await answers(applicationCa, operator)).toEqual(all('answers'));
  for (const [at, node] of nodes.entries()) {
    const from = nodes[(at + 1) % nodes.length] ?? '';
    expect(await hand.asPeer({ from, to: node }, now.get(`peer-${from}`) ?? '')).toBe('answers');
    expect(await hand.asPeer({ from, to: node }, old.get(`peer-${from}`) ?? '')).toBe('refuses');
  }
}, 120_000);

test('no acknowledged write is lost, and the next upgrade has nothing to do', async () => {
  await client.stop();
  process.stdout.write(
    `${String(client.acknowledged.size)} writes, longest pause ${String(client.longestPauseMs)} ms\n`,
  );
  expect(client.acknowledged.size).toBeGreaterThan(100);
  expect(await client.lost()).toEqual([]);
  // Negative control: a key that was never written is missing on every member.
  client.acknowledged.set('own/no', 'x');
  expect(await client.lost()).toHaveLength(3);
  const end = await lab.type([v2, 'upgrade']);
  expect(end.said).toContain(phrases.nothingToDo);
  expect(end.code, end.said).toBe(0);
  const status = await lab.type([v2, 'status', '--json']);
  expect(JSON.parse(status.data)).toMatchObject({ cluster: { warnings: [] } });
}, 300_000);

// This test follows the guide's recovery procedure for certificates that were not rotated in time.
test('a destroyed cluster that has lost its certificates returns with its data and new certificates', async () => {
  client.acknowledged.delete('own/no');
  const before = await secrets.read(names);
  expect((await lab.type([v2, 'destroy', '--yes'])).code).toBe(0);
  await secrets.deleteAll();
  const end = await lab.type([v2, 'create']);
  expect(end.code, end.said).toBe(0);
  expect(await client.lost()).toEqual([]);
  const after = await secrets.read(names);
  for (const name of names) expect(after.get(name), name).not.toBe(before.get(name));
}, 600_000);
