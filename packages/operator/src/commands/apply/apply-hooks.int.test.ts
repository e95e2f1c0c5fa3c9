import { join } from 'node:path';
import type { ClusterSpec } from '@moult/cluster-stack/internal';
import { consul } from '@moult/consul-probe/service';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import type { ResolvedCluster } from '../../definition/resolved.js';
import { applyStack, applyStackWithSecrets } from '../../provisioned/rollout/apply-stack.js';
import { previewStack } from '../../provisioned/rollout/preview-stack.js';
import type {
  ProvisionedCluster,
  ProvisionedOptions,
} from '../../provisioned/rollout/provisioned-cluster.js';
import { type ClusterSession, recordsOf } from '../../provisioned/session/cluster-session.js';
import type { StackRequest } from '../../provisioned/stack/stack-request.js';
import { named } from '../../testing/aws-clients.js';
import { definedConsul } from '../../testing/defined-consul.js';
import { resolved } from '../../testing/definitions.js';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { recordedSession, stateKey, terraformState } from '../../testing/recorded-session.js';
import { description, instances } from '../../testing/test-session.js';
import { releaseName, writeDeployment } from '../../state/deployment-record.js';
import { applyChange, planChange } from './plan-and-apply.js';
import { readProvisionedChange } from './provisioned-change.js';
import { rollBackDefined } from '../rollback/run.js';
import { repairDefined, admitStep } from '../../testing/run-commands.js';

const fakes = vi.hoisted(() => ({
  folder: '',
  specs: [] as ClusterSpec[],
  backUp: vi.fn(),
  grow: vi.fn(),
  observe: () => Promise.resolve({ running: ['1.8.7'], lastUsed: [] }),
  replaceNodes: vi.fn(),
  situation: null as object | null,
}));

// Only Terraform's part of each command runs: there are no nodes to observe.
const synthesiseCluster = (spec: ClusterSpec) => fakes.specs.push(spec) && fakes.folder;
vi.mock('@moult/cluster-stack/internal', async (original) => ({
  ...(await original<object>()),
  loadSynthesis: () => Promise.resolve({ synthesiseCluster }),
}));
vi.mock('../../backup/backup.js', () => ({ backUpBeforeChange: fakes.backUp }));
vi.mock('../../provisioned/rollout/data-versions.js', () => ({ observeDataVersions: fakes.observe }));
vi.mock('../../provisioned/rollout/grow-file-systems.js', () => ({ growFileSystems: fakes.grow }));
vi.mock('../../provisioned/rollout/restore-shared-secret.js', () => ({ restoreSharedSecret: vi.fn() }));
vi.mock('../../provisioned/stack/ensure-secrets.js', () => ({ ensureSecrets: vi.fn() }));
vi.mock('../../rollout/plan.js', () => ({ planCluster: () => Promise.resolve({ hasChanges: true }) }));
vi.mock('../../provisioned/rollout/provisioned-cluster.js', async (original) => {
  const real = await original<{
    readProvisioned: (session: ClusterSession) => Promise<ProvisionedCluster>;
  }>();
  return {
    readProvisioned: async (session: ClusterSession, { request }: ProvisionedOptions = {}) => {
      const read = await real.readProvisioned(session);
      return {
        ...read,
        situation: fakes.situation ?? read.situation,
        forCommand: () => ({ prepare: () => applyStackWithSecrets(admitStep(session), request) }),
      };
    },
  };
});
vi.mock('../../rollout/upgrade.js', () => ({
  upgradeCluster: (cluster: ProvisionedCluster) =>
    cluster.forCommand('upgrade').prepare(null).then(fakes.replaceNodes),
}));
vi.mock('../../provisioned/rollout/create.js', () => ({
  create: (session: ClusterSession, _: unknown, request?: StackRequest) =>
    applyStack(admitStep(session), request),
}));
vi.mock('../../provisioned/rollout/operate.js', () => ({
  rollback: (session: ClusterSession, _: unknown, __: unknown, request?: StackRequest) => {
    const { previous: release = session.release } = session.release;
    const back = { ...session, release, config: release.config ?? session.config };
    return applyStack(admitStep(back), request);
  },
}));

beforeEach(() => {
  vi.resetAllMocks();
  fakes.situation = null;
});

const confirm = () => Promise.resolve(true);
const of = (version: string, changes = {}) =>
  resolved(version, { name: 'consul', service: { name: 'consul', version, settings: {} }, ...changes });
const deployed = (definition: ResolvedCluster) => ({ definition, imageId: description.imageId });
const running = of('1.7.3');
const policy = 'arn:aws:iam::aws:policy/Monitoring';
const monitored = of('1.7.3', { monitoring: { policies: [policy], ports: [] } });
const faster = { volume: { sizeGiB: 16, type: 'gp3', iops: 6_000 } };
const optimizing = {
  DescribeVolumesModificationsCommand: {
    VolumesModifications: [{ VolumeId: 'vol-0a', ModificationState: 'optimizing', Progress: 40 }],
  },
};

/** A cluster whose instances run `running` on 8 GiB volumes, and a working tree with `wanted`. Terraform plans to modify a volume. */
async function scene(wanted: ResolvedCluster, answers = {}) {
  const Tags = [
    { Key: 'moult:release', Value: releaseName(deployed(running)) },
    { Key: 'moult:template-version', Value: '1' },
  ];
  const Volumes = description.nodes.map(({ volumeId: VolumeId }) => ({
    VolumeId,
    Size: 8,
    VolumeType: 'gp3',
    Iops: 3_000,
  }));
  const { session: opened, store } = recordedSession({
    DescribeInstancesCommand: { Reservations: [{ Instances: instances.map((one) => ({ ...one, Tags })) }] },
    DescribeVolumesCommand: { Volumes },
    ...answers,
  });
  store.objects.set(stateKey, terraformState().replace(/data_consul-1_\w+/, 'example'));
  const said: string[] = [];
  const fake = fakeTerraform(
    { ...opened, account: '111111111111', say: (line) => void said.push(line) },
    { changes: [{ type: 'aws_ebs_volume', action: 'update' }], attributes: ['iops'] },
  );
  fakes.folder = fake.folder;
  const { session } = fake;
  const cluster = { ...definedConsul(wanted, fake.folder), requireRehearsal: false };
  const record = (current: ResolvedCluster, previous: ResolvedCluster | null = null) =>
    writeDeployment(recordsOf(session), {
      version: 1,
      current: deployed(current),
      previous: previous && deployed(previous),
      direction: 'forward',
    });
  await record(running);
  const apply = async (options = {}, defined = cluster) =>
    applyChange(await readProvisionedChange(defined, session), { confirm, ...options });
  const repairedWith = () => repairDefined(cluster, session).then(() => fakes.specs.at(-1));
  return { ...fake, store, said, cluster, record, apply, repairedWith };
}

describe('repair', () => {
  test('does not repeat a change that Terraform failed to apply, but keeps one that succeeded', async () => {
    const { apply, failApplies, repairedWith } = await scene(monitored);
    failApplies(true);
    await expect(apply()).rejects.toThrow();
    failApplies(false);
    expect(await repairedWith()).toMatchObject({ rolePolicies: [] });
    await apply();
    expect(await repairedWith()).toMatchObject({ rolePolicies: [policy] });
  });

  test('does not repeat a rollback that Terraform failed to apply', async () => {
    const { cluster, session, record, failApplies, repairedWith } = await scene(running);
    await record(running, monitored);
    failApplies(true);
    await expect(rollBackDefined(cluster, session, confirm)).rejects.toThrow();
    failApplies(false);
    expect(await repairedWith()).toMatchObject({ rolePolicies: [] });
    await rollBackDefined(cluster, session, confirm);
    expect(await repairedWith()).toMatchObject({ rolePolicies: [policy] });
  });

  test.each(['1.7.3', '1.8.7'])(
    'modifies no volume after a failed change to %s with other volumes',
    async (version) => {
      const { record, repairedWith } = await scene(running);
      await record(of(version, faster), running);
      expect(await repairedWith()).toMatchObject({ dataVolumeGiB: 8, volumeType: 'gp3', volumeIops: 3_000 });
    },
  );

  test('gives a lost volume the size of the others, which their IOPS need', async () => {
    const enlarged = { Size: 100, VolumeType: 'gp3', Iops: 6_000 };
    const Volumes = ['vol-0a', 'vol-0b'].map((VolumeId) => ({ VolumeId, ...enlarged }));
    const { repairedWith } = await scene(running, { DescribeVolumesCommand: { Volumes } });
    expect(await repairedWith()).toMatchObject({ volumeIops: 6_000, volumeSizes: { 'consul-3': 100 } });
  });

  test('leaves volumes that a failed change modified only in part', async () => {
    const Volumes = [
      { VolumeId: 'vol-0a', Size: 16, VolumeType: 'gp3', Iops: 6_000 },
      { VolumeId: 'vol-0b', Size: 8, VolumeType: 'gp3', Iops: 3_000 },
    ];
    const { record, repairedWith } = await scene(running, { DescribeVolumesCommand: { Volumes } });
    await record(of('1.7.3', faster), running);
    const spec = await repairedWith();
    expect(spec).toMatchObject({ dataVolumeGiB: 8, volumeSizes: { 'consul-1': 16 } });
    expect([spec?.volumeType, spec?.volumeIops]).toEqual([undefined, undefined]);
  });
});

describe('while EC2 optimizes a volume', () => {
  test('plan and apply refuse to modify it again', async () => {
    const { apply, session, commands } = await scene(of('1.7.3', faster), optimizing);
    await expect(previewStack(admitStep(session), null)).rejects.toMatchObject({ reasons: ['volume-busy'] });
    await expect(apply()).rejects.toThrow('vol-0a (optimizing, 40 %)');
    expect(commands()).not.toContain('apply');
  });

  test('an operator who may not read modifications gets a warning', async () => {
    const denied = () => Promise.reject(named('UnauthorizedOperation', 'denied'));
    const { apply, said } = await scene(of('1.7.3', faster), { DescribeVolumesModificationsCommand: denied });
    await apply();
    expect(said.join()).toContain('ec2:DescribeVolumesModifications');
  });

  test('a rollback leaves the volumes as they are', async () => {
    const { cluster, session, record } = await scene(running, optimizing);
    // Terraform plans no change for the settings that the volumes already have.
    fakeTerraform(session);
    await record(running, of('1.7.3', { volume: { sizeGiB: 8, type: 'io2', iops: 500 } }));
    await rollBackDefined(cluster, session, confirm);
    expect(fakes.specs.at(-1)).toMatchObject({ volumeType: 'gp3', volumeIops: 3_000 });
  });
});

describe('apply --backup', () => {
  const backup = true;

  test('stores it after Terraform has opened SSH, and replaces no node if it fails', async () => {
    const { apply, commands } = await scene(of('1.8.7'));
    fakes.backUp.mockImplementationOnce(() =>
      Promise.reject(new Error(`failed after ${commands().at(-1) ?? ''}`)),
    );
    await expect(apply({ backup })).rejects.toThrow('failed after apply');
    expect(fakes.replaceNodes).not.toHaveBeenCalled();
    await apply({ backup });
    expect([fakes.backUp.mock.calls.length, fakes.replaceNodes.mock.calls.length]).toEqual([2, 1]);
  });

  test('grows the file systems first, because a member with a full disk cannot be backed up', async () => {
    const { apply } = await scene(of('1.7.3', faster));
    fakes.backUp.mockRejectedValueOnce(new Error('no leader'));
    await expect(apply({ backup })).rejects.toThrow('no leader');
    expect(fakes.grow).toHaveBeenCalledOnce();
  });

  test('takes none for a stale plan, and accepts its own plan again after the backup failed', async () => {
    const { apply, cluster, session, store, folder } = await scene(of('1.8.7'));
    const saved = join(folder, 'plan.json');
    const state = store.objects.get(stateKey) ?? '';
    await planChange(await readProvisionedChange(cluster, session), { out: saved });
    store.objects.set(stateKey, `${state} `);
    await expect(apply({ backup, saved })).rejects.toMatchObject({ reasons: ['stale-plan'] });
    expect(fakes.backUp).not.toHaveBeenCalled();
    store.objects.set(stateKey, state);
    fakes.backUp.mockRejectedValueOnce(new Error('no leader'));
    await expect(apply({ backup, saved })).rejects.toThrow('no leader');
    store.objects.set(stateKey, `${state} `);
    await apply({ backup, saved });
  });

  test('takes one while the instances still have an older launch template, as after a new key pair', async () => {
    const { apply, store } = await scene(running);
    store.objects.set(
      stateKey,
      terraformState({ ...description, launchTemplate: { id: 'lt-0a', version: 2 } }),
    );
    await apply({ backup });
    expect(fakes.backUp).toHaveBeenCalledOnce();
  });

  test('accepts its own plan again while the instances have an older launch template', async () => {
    const { apply, cluster, session, store, folder } = await scene(running);
    const saved = join(folder, 'plan.json');
    const state = terraformState({ ...description, launchTemplate: { id: 'lt-0a', version: 2 } });
    store.objects.set(stateKey, state);
    await planChange(await readProvisionedChange(cluster, session), { out: saved });
    fakes.backUp.mockRejectedValueOnce(new Error('no leader'));
    await expect(apply({ backup, saved })).rejects.toThrow('no leader');
    store.objects.set(stateKey, `${state} `);
    await apply({ backup, saved });
  });

  test('repair keeps a change in place whose backup failed', async () => {
    const { apply, repairedWith } = await scene(monitored);
    fakes.backUp.mockRejectedValueOnce(new Error('no leader'));
    await expect(apply({ backup })).rejects.toThrow('no leader');
    expect(await repairedWith()).toMatchObject({ rolePolicies: [policy] });
  });

  test.each([
    ['creates the cluster', { kind: 'no-machines' }],
    ['resumes a run', { kind: 'under-way', record: { intent: 'upgrade' } }],
  ])('takes none if it %s', async (_, situation) => {
    const { apply, record } = await scene(of('1.8.7'));
    await record(of('1.8.7'), running);
    fakes.situation = situation;
    await apply({ backup });
    expect(fakes.backUp).not.toHaveBeenCalled();
  });

  test('takes none if it is declined, for an unchanged definition, or for a service without backups', async () => {
    await (await scene(of('1.8.7'))).apply({ backup: false });
    await (await scene(running)).apply({ backup });
    const { apply, cluster } = await scene(of('1.8.7'));
    const { backup: _, ...service } = consul;
    await apply({ backup }, { ...cluster, service });
    expect(fakes.replaceNodes).toHaveBeenCalledTimes(3);
    expect(fakes.backUp).not.toHaveBeenCalled();
  });
});
