// @module-tag programs
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { gather, planUpgrade } from '@moult/rolling-upgrade';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { describe, expect, test, vi } from 'vitest';
import { endResize } from '../../provisioned/rollout/end-resize.js';
import { finishCleanup, isCleanupPending } from '../../provisioned/rollout/resize-cleanup.js';
import { createStackDeployment } from '../../provisioned/rollout/stack-target.js';
import { admitSession } from '../../provisioned/session/admit-session.js';
import { readCurrentStackState, recordsOf } from '../../provisioned/session/cluster-session.js';
import { findReclaimable } from '../../provisioned/stack/clear-orphans.js';
import { forbiddenChanges } from '../../provisioned/terraform/guard.js';
import { definedConsul } from '../../testing/defined-consul.js';
import { resolved } from '../../testing/definitions.js';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { clusterTags, recordedSession, stateKey, terraformState } from '../../testing/recorded-session.js';
import { recordHaltedRun, recordRun } from '../../testing/stopped-run.js';
import { description, instances } from '../../testing/test-session.js';
import { refusedEdits } from './change-notes.js';
import { writeDeployment } from '../../state/deployment-record.js';
import { readProvisionedChange } from './provisioned-change.js';
import { rollBackDefined } from '../rollback/run.js';
import { destroy, admitStep } from '../../testing/run-commands.js';

const added = description.nodes.slice(0, 2).map((node, at) => ({
  ...node,
  name: `consul-${String(at + 4)}`,
  volumeId: `vol-0${String(at + 4)}`,
  serviceAddress: `10.7.${String(at)}.17`,
}));
const growing = {
  ...description,
  nodes: [...description.nodes, ...added],
  resize: { from: 3, to: 5, after: '' },
};
const define = (nodes: number, more = {}) =>
  resolved('1.8.7', {
    name: 'consul',
    service: { name: 'consul', version: '1.8.7', settings: {} },
    nodes,
    ...more,
  });
const deployed = (nodes: number) => ({ definition: define(nodes), imageId: description.imageId });
const yes = () => Promise.resolve(true);

async function open(stack: ClusterDescription, { removed = '', running = instances } = {}) {
  const Volumes = stack.nodes.map(({ name, zone, volumeId }) => ({
    VolumeId: volumeId,
    AvailabilityZone: zone,
    State: 'available',
    Tags: clusterTags({ node: name === removed ? 'removed' : name, block: stack.cidr }),
  }));
  const recorded = recordedSession({
    DescribeInstancesCommand: { Reservations: [{ Instances: running }] },
    DescribeVolumesCommand: ({ Filters = [] }: { Filters?: { Name: string; Values: string[] }[] }) => ({
      Volumes: Volumes.filter(({ VolumeId }) =>
        Filters.every((one) => one.Name !== 'volume-id' || one.Values.includes(VolumeId)),
      ),
    }),
  });
  recorded.store.objects.set(stateKey, terraformState(stack));
  const terraform = fakeTerraform(
    { ...recorded.session, account: '111111111111' },
    { changes: [{ type: 'aws_route53_record', action: 'create' }] },
  );
  const session = {
    ...terraform.session,
    release: { ...terraform.session.release, source: 'definition' as const },
  };
  await writeDeployment(recordsOf(session), {
    version: 1,
    current: deployed(3),
    previous: deployed(5),
    direction: 'forward',
  });
  const read = (definition = define(5), refusals: string[] = []) => {
    const cluster = definedConsul(definition, session.folder);
    const resize = { check: () => Promise.resolve(refusals) };
    return readProvisionedChange(
      { ...cluster, service: { ...cluster.service, resize: resize as never } },
      session,
    );
  };
  const retagged = () =>
    recorded.writes
      .filter(({ input }) => JSON.stringify(input).includes('moult:removed-node'))
      .map(({ input }) => input);
  return { ...recorded, session, terraform, read, retagged };
}

describe('a resize', () => {
  test('needs a rehearsal like an upgrade, but not again when it is resumed', async () => {
    expect(await (await open(description)).read()).toMatchObject({
      isResume: false,
      upgrade: { from: { nodes: 3 }, to: { nodes: 5 } },
    });
    expect(await (await open(growing)).read()).toMatchObject({ isResume: true, upgrade: null });
  });

  test('is refused together with another edit, or for the service’s reason', async () => {
    const { read, writes } = await open(description);
    await expect(read(define(5, { instanceType: 'm7i.large' }))).rejects.toThrow(
      /must change alone.*instanceType/,
    );
    await expect(read(define(5), ['No key.'])).rejects.toThrow('No key.');
    expect(writes).toEqual([]);
  });

  test('is refused during another run, and while no member runs', async () => {
    const { read, session } = await open(description);
    await recordHaltedRun(session);
    await expect(read()).rejects.toMatchObject({ reasons: ['under-way'] });
    expect(refusedEdits(define(3), define(5), {})).toEqual([expect.stringContaining('apply 3')]);
  });

  test('is never undone by rollback', async () => {
    const { session } = await open(description);
    await expect(
      rollBackDefined(definedConsul(define(3), session.folder), session, yes),
    ).rejects.toMatchObject({ reasons: ['resize-refused'] });
  });
});

describe('an unfinished resize', () => {
  const refusal = { reasons: ['resize-unfinished'] };

  test('blocks another size, a repair, and a destroy that keeps the data', async () => {
    const { read, session, writes } = await open(growing);
    await expect(read(define(3))).rejects.toMatchObject(refusal);
    await expect(admitSession(session, 'create')).rejects.toMatchObject(refusal);
    await expect(
      destroy(session, { deleteData: false, confirm: () => Promise.resolve(false) }),
    ).rejects.toMatchObject(refusal);
    await admitSession(session, 'read');
    expect(writes).toEqual([]);
  });

  test('starts no run once another command has ended it', async () => {
    const { session } = await open(description);
    const deployment = createStackDeployment(admitStep(session), { description: growing });
    await expect(
      deployment.execute('run', growing as never, () => Promise.reject(new Error('ran'))),
    ).rejects.toMatchObject({ reasons: ['under-way'] });
  });

  test('leaves its cleanup pending after an abort, until it has run', async () => {
    const opened = await open(growing);
    const finish = vi.fn(() => Promise.resolve());
    const { release } = opened.session;
    const service = { ...release.service, resize: { finish, fitSecrets: () => Promise.resolve() } as never };
    const session = { ...opened.session, release: { ...release, service } };
    const scenario = new Scenario({ seed: 1, nodes: 5, established: 3 });
    const { rules, world } = scenario;
    const observation = await gather(scenario.hands().ports, {
      cluster: world.cluster,
      nodes: world.nodes.slice(0, 3),
    });
    const planned = planUpgrade({
      intent: 'scale',
      resize: { from: 3, to: 5 },
      release: scenario.release('1'),
      rules,
      observation,
    });
    world.service.heldBack.add('kv-4');
    await scenario.runOnce(planned.kind === 'planned' ? planned.plan : null);
    await scenario.ask('abort', 'test');
    await scenario.runOnce(null);
    await recordRun(session, await world.journal.read(0));
    await endResize(admitStep(session), growing);
    expect(await isCleanupPending(session)).toBe(true);
    await finishCleanup(admitStep(session), description);
    await finishCleanup(admitStep(session), description);
    expect(finish).toHaveBeenCalledOnce();
  });

  test('does not continue on a retagged volume', async () => {
    await expect((await open(growing, { removed: 'consul-4' })).read()).rejects.toMatchObject(refusal);
  });

  test('retags the surplus volumes before Terraform forgets them', async () => {
    const { session, terraform, retagged } = await open(growing);
    terraform.failApplies(true);
    await expect(endResize(admitStep(session), growing)).rejects.toMatchObject({ name: 'TerraformFailed' });
    expect(retagged()).toMatchObject([{ Resources: ['vol-04'] }, { Resources: ['vol-05'] }]);
    expect(terraform.specs).toMatchObject([
      { nodes: 3, forget: added.map(({ name }) => `aws_ebs_volume.data_${name}_0A1B2C3D`) },
    ]);
  });

  test('keeps the volume of a node that has an instance, or whose run is unfinished', async () => {
    const running = instances.map((one) => ({ ...one, Tags: [{ Key: 'moult:node', Value: 'consul-4' }] }));
    const { session, terraform, retagged } = await open(growing, { running });
    await expect(endResize(admitStep(session), growing)).rejects.toMatchObject(refusal);
    await recordHaltedRun(session);
    await expect(endResize(admitStep(session), growing)).rejects.toMatchObject({ reasons: ['under-way'] });
    expect([retagged(), terraform.commands().includes('apply')]).toEqual([[], false]);
  });

  test.each([
    ['forgotten the volumes', growing, description],
    ['created the volumes', description, growing],
  ])('is recognized if Terraform has only %s', async (_, output, resources) => {
    const { session, store } = await open(growing);
    const state = {
      ...(JSON.parse(terraformState(resources)) as object),
      outputs: { cluster: { value: output } },
    };
    store.objects.set(stateKey, JSON.stringify(state));
    expect(await readCurrentStackState(session)).toMatchObject({ description: output });
    await expect(admitSession(session, 'create')).rejects.toMatchObject(refusal);
  });
});

test('the volume of a removed node is not imported again', async () => {
  const { session } = await open(growing, { removed: 'consul-5', running: [] });
  expect(Object.values((await findReclaimable(session, null)).volumes)).toEqual([
    'vol-0a',
    'vol-0b',
    'vol-0c',
    'vol-04',
  ]);
});

test('the guard lets only the end of a resize forget only a removed node’s volume', () => {
  const volume = (node: number) => `aws_ebs_volume.data_kv-9-${String(node)}_0A1B2C3D`;
  const forget = [volume(3), volume(4)];
  const isAllowed = (action: 'delete' | 'forget', address: string, spec: object = { nodes: 3, forget }) =>
    forbiddenChanges([{ action, address, type: address.split('.')[0] ?? '' }], spec).length === 0;
  const reservation = (node: number) =>
    `aws_ec2_subnet_cidr_reservation.addresses_reserved-kv-${String(node)}_0A1B2C3D`;
  expect([isAllowed('forget', volume(4)), isAllowed('delete', reservation(4))]).toEqual([true, true]);
  expect([
    isAllowed('delete', volume(4)),
    isAllowed('forget', volume(3)),
    isAllowed('forget', volume(5)),
    isAllowed('forget', volume(4), { nodes: 3 }),
    isAllowed('delete', reservation(3)),
  ]).not.toContain(true);
});
