import { etcd } from '@moult/etcd-probe/service';
import { connectToEtcd } from '@moult/etcd-probe/internal';
import { killsAround, Laboratory, scripts } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';

const { v1, v2 } = scripts.etcd;

/**
 * The upgrade steps at which this test kills the runner, in order. Consul's test covers every step, so these are only the ones in which
 * etcd differs: it has its own snapshot format, starts beside members of another version, and transfers leadership (the leader is upgraded
 * last).
 */
const steps = ['save-snapshot', 'take-down', 'start-service', 'hand-over'] as const;

/**
 * The points at which the test kills the upgrade, two per step. `start-service` is marked `wait`, because the service starts by itself and
 * the step only waits for it.
 */
const moments = steps.flatMap((step) => killsAround(step, step === 'start-service' ? 'wait' : 'effect'));

const values: ReadonlyMap<string, string> = new Map(
  Array.from({ length: 50 }, (_, at) => [`kept/${String(at)}`, `value ${String(at)}`]),
);

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(etcd, Math.floor(Math.random() * 1_000));
  const created = await lab.type([v1, 'create']);
  if (created.code !== 0) throw new Error(created.said);
  await using cluster = await lab.openForObservation();
  await clusterValues(etcd, cluster.reach).write(values);
}, 600_000);

afterAll(() => lab[Symbol.asyncDispose]());

/** Queries each member for its version and term. */
async function said(): Promise<readonly { readonly server: string; readonly term: number }[]> {
  await using opened = await lab.openForObservation();
  const members = opened.reach.nodes.map(async (node) => {
    const member = await connectToEtcd(opened.reach, node);
    const [{ server }, { term }] = await Promise.all([member.versions(), member.status()]);
    return { server, term };
  });
  return await Promise.all(members);
}

test('an etcd upgrade that is killed around its etcd-specific steps ends like an uninterrupted one', async () => {
  const [before, [first]] = [await lab.instancesByNode(), await said()];
  for (const moment of moments) {
    const end = await lab.type([v2, 'upgrade'], { endsAt: moment });
    const where = `${moment.fact} of ${moment.step}`;
    process.stdout.write(`${where}: ${end.code === null ? 'killed' : `ended with ${String(end.code)}`}\n`);
    expect(end.code, `${where}: ${end.said}`).toBeNull();
  }
  const last = await lab.type([v2, 'upgrade']);
  expect(last.code, last.said).toBe(0);
  await lab.expectConverged();

  const after = await lab.instancesByNode();
  expect(Object.keys(after)).toEqual(Object.keys(before));
  for (const [node, id] of Object.entries(after)) expect(id).not.toBe(before[node]);
  // Leadership was transferred only once, although the runner was killed before and after the transfer.
  const one = { server: '3.5.16', term: (first?.term ?? 0) + 1 };
  expect(await said()).toEqual([one, one, one]);
  await using cluster = await lab.openForObservation();
  expect(await clusterValues(etcd, cluster.reach).missing(values)).toEqual([]);
  // Negative control: a key that was never written is missing on every member.
  expect(await clusterValues(etcd, cluster.reach).missing(new Map([['kept/no', 'x']]))).toHaveLength(3);
}, 1_500_000);
