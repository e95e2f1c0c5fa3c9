import { TerminateInstancesCommand } from '@aws-sdk/client-ec2';
import { etcd } from '@moult/etcd-probe/service';
import { expectHalt, expectReason, Laboratory, scripts, settingsWith } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';

// These tests depend on each other, and run in order.
const { v1, v2 } = scripts.etcd;
const stepMs = 600_000;
const values: ReadonlyMap<string, string> = new Map([['kept/1', 'value']]);

let lab: Laboratory;
beforeAll(async () => {
  lab = await Laboratory.open(etcd, 4);
}, stepMs);
afterAll(() => lab[Symbol.asyncDispose](), stepMs);

async function run(...args: [string, ...string[]]): Promise<void> {
  const { code, said } = await lab.type(args);
  expect(code, said).toBe(0);
}

async function expectValues(): Promise<void> {
  await using cluster = await lab.openForObservation();
  expect(await clusterValues(etcd, cluster.reach).missing(values)).toEqual([]);
}

test(
  'create finishes a first creation that was aborted with one member, even after destroy',
  async () => {
    for (const zone of ['us-east-1b', 'us-east-1c'])
      lab.cloud.faults.add({ kind: 'capacity', name: zone, zone });
    const env = { MOULT_SETTINGS: settingsWith({ deadlinesMs: { launch: 45_000 } }) };
    expectHalt(await lab.type([v1, 'create'], { env }), { step: 'launch', cause: 'deadline-exceeded' });
    expectReason(await lab.type([v1, 'abort', '--because', 'no capacity']), 'aborted');
    for (const zone of ['us-east-1b', 'us-east-1c']) lab.cloud.faults.remove(zone);
    expect(await lab.root('etcd-1', 'ls /var/lib/moult/data')).toContain('founded');
    await run(v1, 'destroy', '--yes');
    await run(v1, 'create');
    await using cluster = await lab.openForObservation();
    await clusterValues(etcd, cluster.reach).write(values);
  },
  stepMs,
);

test(
  'create replaces two terminated instances, and leaves the survivor alone',
  async () => {
    const { 'etcd-1': survivor, ...others } = await lab.instancesByNode();
    await lab.clients.ec2.send(new TerminateInstancesCommand({ InstanceIds: Object.values(others) }));
    await expect.poll(() => lab.instances(), { timeout: 60_000 }).toEqual([survivor]);
    await run(v1, 'create');
    expect(await lab.instanceOf('etcd-1')).toBe(survivor);
    await expectValues();
  },
  stepMs,
);

test(
  'replace from a newer release gives a healthy node the image that it already ran',
  async () => {
    const { 'etcd-1': old, ...others } = await lab.instancesByNode();
    expectReason(await lab.type([v2, 'replace', 'etcd-9']), 'invalid-input');
    await run(v2, 'replace', 'ETCD-1');
    const { 'etcd-1': replaced, ...after } = await lab.instancesByNode();
    expect(replaced).not.toBe(old);
    expect(after).toEqual(others);
    await run(v1, 'plan');
    await expectValues();
  },
  stepMs,
);
