import { consul } from '@moult/consul-probe/service';
import { expect, test, vi } from 'vitest';
import { applyStack } from '../../provisioned/rollout/apply-stack.js';
import { type ClusterSession, recordsOf } from '../../provisioned/session/cluster-session.js';
import type { StackRequest } from '../../provisioned/stack/stack-request.js';
import { definedConsul } from '../../testing/defined-consul.js';
import { resolved } from '../../testing/definitions.js';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { recordedSession as fakeAccount, stateKey } from '../../testing/recorded-session.js';
import { description, instances } from '../../testing/test-session.js';
import { readDeployment, releaseName, writeDeployment } from '../../state/deployment-record.js';
import { applyChange } from './plan-and-apply.js';
import { prepareSession } from '../open-cluster.js';
import { readProvisionedChange } from './provisioned-change.js';
import { rollBackDefined } from '../rollback/run.js';
import { loadRecordedSession } from '../../locate/recorded-sessions.js';
import { repairDefined, admitStep } from '../../testing/run-commands.js';

const terraform = vi.hoisted(() => ({ folder: '', releases: [] as string[] }));

// Only Terraform's part of each command runs: there are no nodes to observe.
vi.mock('@moult/cluster-stack/internal', async (original) => ({
  ...(await original<object>()),
  loadSynthesis: () =>
    Promise.resolve({
      synthesiseCluster: ({ release }: { release: string }) => {
        terraform.releases.push(release);
        return terraform.folder;
      },
    }),
}));
vi.mock('../../rollout/plan.js', () => ({ planCluster: () => Promise.resolve({ hasChanges: true }) }));
vi.mock('../../provisioned/rollout/create.js', () => ({
  create: (session: ClusterSession, _: unknown, request?: StackRequest) =>
    applyStack(admitStep(session), request),
}));
vi.mock('../../provisioned/rollout/operate.js', () => ({
  rollback: (session: ClusterSession, _: unknown, __: unknown, request?: StackRequest) => {
    const { previous: release = session.release } = session.release;
    return applyStack(admitStep({ ...session, release, config: release.config ?? session.config }), request);
  },
}));

const { imageId } = description;
const of = (version: string, changes = {}) =>
  resolved(version, { name: 'consul', service: { name: 'consul', version, settings: {} }, ...changes });
const [older, newer] = [of('1.7.3'), of('1.8.7', { volume: { sizeGiB: 16, type: 'gp3' } })];

function scene(answers = {}) {
  const recorded = fakeAccount(answers);
  const fake = fakeTerraform(
    { ...recorded.session, account: '111111111111' },
    { changes: [{ type: 'aws_launch_template', action: 'update' }] },
  );
  terraform.folder = fake.folder;
  const cluster = definedConsul(newer, fake.folder);
  return { ...fake, store: recorded.store, cluster, records: recordsOf(fake.session) };
}

test('apply records the definition, and then applies Terraform', async () => {
  const { cluster, session, records, commands } = scene();
  await applyChange(await readProvisionedChange(cluster, session), { confirm: () => Promise.resolve(true) });
  expect(commands()).toContain('apply');
  expect(await readDeployment(records)).toMatchObject({ current: { definition: newer, imageId } });
});

test('a state that changes after the plan stops apply under the lease', async () => {
  const { cluster, session, records, store, commands } = scene();
  const confirm = () => {
    store.objects.set(stateKey, `${store.objects.get(stateKey) ?? ''} `);
    return Promise.resolve(true);
  };
  await expect(applyChange(await readProvisionedChange(cluster, session), { confirm })).rejects.toMatchObject(
    {
      reasons: ['stale-plan'],
    },
  );
  expect(commands()).not.toContain('apply');
  expect(await readDeployment(records)).toBeNull();
});

test('an upgrade of running instances needs its rehearsal', async () => {
  const current = { definition: older, imageId };
  const Tags = [{ Key: 'moult:release', Value: releaseName(current) }];
  const { cluster, session, records } = scene({
    DescribeInstancesCommand: { Reservations: [{ Instances: instances.map((one) => ({ ...one, Tags })) }] },
  });
  await writeDeployment(records, { version: 1, current, previous: null, direction: 'forward' });
  await expect(
    applyChange(await readProvisionedChange(cluster, session), { confirm: () => Promise.resolve(true) }),
  ).rejects.toMatchObject({
    reasons: ['not-rehearsed'],
  });
});

test('an unpinned definition is never applied with the newest image', async () => {
  const { cluster, session } = scene();
  await expect(readProvisionedChange({ ...cluster, pinned: null }, session)).rejects.toMatchObject({
    reasons: ['image-not-found'],
  });
});

test('after a rollback, commands use the previous definition with the grown volumes', async () => {
  const { cluster, session, records } = scene();
  const [current, previous] = [
    { definition: newer, imageId },
    { definition: older, imageId },
  ];
  await writeDeployment(records, { version: 1, current, previous, direction: 'forward' });
  const say = vi.fn();
  await rollBackDefined(cluster, { ...session, say }, () => Promise.resolve(true));
  expect(say).toHaveBeenLastCalledWith(expect.stringContaining('keep volume.sizeGiB at 16'));
  expect(await prepareSession(cluster, session, 'recorded')).toMatchObject({
    release: { name: releaseName(previous) },
    config: { dataVolumeGiB: 16 },
  });
});

test('no command opens an environment in another account', async () => {
  const { cluster, session } = scene();
  await expect(
    prepareSession(cluster, { ...session, account: '222222222222' }, 'recorded'),
  ).rejects.toMatchObject({
    reasons: ['other-account'],
  });
});

test('repair uses the definition and the key pair of the nodes, after an upgrade that replaced none', async () => {
  const [current, previous] = [
    { definition: newer, imageId },
    { definition: older, imageId },
  ];
  const Tags = [{ Key: 'moult:release', Value: releaseName(previous) }];
  const { cluster, session, records } = scene({
    DescribeInstancesCommand: { Reservations: [{ Instances: instances.map((one) => ({ ...one, Tags })) }] },
  });
  await writeDeployment(records, { version: 1, current, previous, direction: 'forward' });
  const edited = { ...cluster, access: { ...cluster.access, keyPair: 'another' } };
  expect(await loadRecordedSession(edited, session)).toMatchObject({
    release: { name: releaseName(previous) },
    config: { keyPair: 'operator' },
  });
  await repairDefined(edited, session);
  expect(await readDeployment(records)).toMatchObject({ direction: 'back' });
});

test('a rollback from another address opens SSH with the running definition first', async () => {
  const { cluster, session, records } = scene();
  const [current, previous] = [
    { definition: newer, imageId },
    { definition: older, imageId },
  ];
  await writeDeployment(records, { version: 1, current, previous, direction: 'forward' });
  terraform.releases.length = 0;
  await rollBackDefined(
    { ...cluster, access: { ...cluster.access, operatorCidr: '10.7.0.9/32' } },
    session,
    () => Promise.resolve(true),
  );
  expect(terraform.releases).toEqual([current, previous].map(releaseName));
});

test('a release does not change a defined cluster', async () => {
  const { session, records, commands } = scene();
  await writeDeployment(records, {
    version: 1,
    current: { definition: newer, imageId },
    previous: null,
    direction: 'forward',
  });
  await expect(applyStack(admitStep(session))).rejects.toMatchObject({ reasons: ['other-release'] });
  expect(commands()).toEqual([]);
});

test('repair refuses nodes that run two definitions', async () => {
  const [current, previous] = [
    { definition: newer, imageId },
    { definition: older, imageId },
  ];
  const Instances = instances.map((one, at) => ({
    ...one,
    Tags: [
      ...one.Tags.filter(({ Key }) => Key !== 'moult:release'),
      { Key: 'moult:release', Value: releaseName(at === 0 ? current : previous) },
    ],
  }));
  const { cluster, session, records, commands } = scene({
    DescribeInstancesCommand: { Reservations: [{ Instances }] },
  });
  await writeDeployment(records, { version: 1, current, previous, direction: 'forward' });
  await expect(repairDefined(cluster, session)).rejects.toMatchObject({ reasons: ['other-release'] });
  expect(commands()).not.toContain('apply');
});

test('a service with finalization does not change its version on kept data', async () => {
  const { cluster, session, records } = scene({
    DescribeInstancesCommand: { Reservations: [] },
    DescribeVolumesCommand: { Volumes: [{ VolumeId: 'vol-1', State: 'available' }] },
  });
  const current = { definition: older, imageId };
  await writeDeployment(records, { version: 1, current, previous: null, direction: 'forward' });
  const finalization = { pending: () => null, apply: () => Promise.reject(new Error('not used')) };
  const change = await readProvisionedChange({ ...cluster, service: { ...consul, finalization } }, session);
  await expect(applyChange(change, { confirm: () => Promise.resolve(true) })).rejects.toMatchObject({
    reasons: ['setting-refused'],
  });
});
