import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PutObjectCommand } from '@aws-sdk/client-s3';
import { parseReport } from '@moult/report';
import type { Entry } from '@moult/rolling-upgrade';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { journalAt } from '../rollout/current-run.js';
import {
  type ClusterSession,
  currentStackState,
  recordsLocation,
  stateLocation,
} from '../provisioned/session/cluster-session.js';
import { account, description, testSession } from '../testing/test-session.js';
import { withReport } from './with-report.js';

const run = 'run-1';

/** A session in an account that has nothing but a state bucket: whoever looks at nodes again sees none. */
function sessionHere(): { readonly session: ClusterSession; readonly said: readonly string[] } {
  const { session, said } = testSession(account({}));
  const release = { ...session.release, package: { name: '@moult/infra-v1', version: '0.1.0' } };
  return { session: { ...session, release }, said };
}

test('a report tells what its command saw before and after the run, and nobody looks again for it', async () => {
  const { session, said } = sessionHere();
  const { s3 } = session.clients;
  const put = (Bucket: string, Key: string, value: unknown): Promise<unknown> =>
    s3.send(new PutObjectCommand({ Bucket, Key, Body: JSON.stringify(value) }));
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const seen = await scenario.observe();
  const nodes = plan.nodes.map(({ name, zone, volume, address }) => ({
    name,
    zone,
    subnetId: 'subnet-1',
    volumeId: volume,
    serviceAddress: address,
  }));
  const applied = (version: number): Promise<unknown> => {
    const { bucket, key } = stateLocation(session);
    const attributes = { id: 'lt-1', latest_version: version };
    const template = { mode: 'managed', type: 'aws_launch_template', name: 'machine' };
    // A refresh changes the volume's attributes in the state, although no plan touches it.
    const volume = { mode: 'managed', type: 'aws_ebs_volume', name: 'data' };
    const resources = [
      { ...template, instances: [{ attributes }] },
      { ...volume, instances: [{ attributes: { id: 'vol-1', tags: { refreshed: version } } }] },
    ];
    return put(bucket, key, {
      version: 4,
      outputs: { cluster: { value: { ...description, nodes } } },
      resources,
    });
  };
  const entry: Entry = { seq: 0, id: 'one', at: 0, by: 'ada', fact: { kind: 'plan-accepted', plan } };
  const code = await withReport(session, async (there) => {
    await applied(1);
    await currentStackState(there);
    there.onSeen?.({ kind: 'nodes', seen });
    await applied(2);
    there.onApplied?.([
      { address: 'aws_launch_template.machine', type: 'aws_launch_template', action: 'update' },
    ]);
    await currentStackState(there);
    const { bucket, prefix } = recordsLocation(session);
    const record = { run, intent: 'upgrade', release: 'infra-v1', by: 'ada', since: '2026-01-01T00:00:00Z' };
    await put(bucket, `${prefix}current.json`, record);
    await journalAt({ s3, place: { bucket, prefix } }, run).append(entry);
    there.onEvent?.({ kind: 'recorded', entry });
    there.onSeen?.({ kind: 'nodes', seen });
    return 0;
  });
  expect(code).toBe(0);
  expect(said.at(-1)).toMatch(/^report: /);
  const parsed = parseReport(await readFile(join(session.folder, 'reports', run, 'report.json'), 'utf8'));
  if (parsed.kind !== 'report') throw new Error('it cannot be read back');
  const { changed, nodes: rows } = parsed.report;
  expect(changed.terraform).toEqual([{ address: 'aws_launch_template.machine', action: 'update' }]);
  const instances = plan.nodes.map(
    ({ name }) => seen.cloud.instances.find(({ node }) => node === name)?.id ?? 'none',
  );
  expect(rows.map(({ instance }) => instance)).toEqual(instances.map((id) => ({ before: id, after: id })));
});

test('a command that has carried on no run writes no report', async () => {
  const { session, said } = sessionHere();
  expect(await withReport(session, () => Promise.resolve(4))).toBe(4);
  expect(said).toEqual([]);
});
