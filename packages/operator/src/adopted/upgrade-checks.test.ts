import { etcd } from '@moult/etcd-probe/service';
import { type ObservationPorts, nothingYet, type Progress } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { type CommandFailed } from '@moult/service';
import type { ObservedRun } from '../state/current-run.js';
import { planRollout } from '../rollout/plan-rollout.js';
import { upgradeCluster } from '../rollout/upgrade.js';
import { managedOf } from '../testing/adopted-scenario.js';
import { adoptedAccount } from '../testing/adopted-account.js';
import { type AwsAnswers, awsClients, named } from '../testing/aws-clients.js';
import { checkReplacement } from './check-replacement.js';
import type { AdoptedCluster } from './cluster/record.js';
import { readStoredVerdict } from './image-verdicts.js';
import type { AdoptedConnection } from './open-adopted.js';
import { adoptedTarget } from './adopted-target.js';
import { chooseAdoptedImage } from './choose-image.js';

// These tests cover the checks that `plan`, `upgrade` and `rollback` run before their first change, on a cluster with this one node.

const node = {
  name: 'kv-1',
  instance: 'i-1',
  zone: 'a',
  address: '10.0.0.5',
  volume: 'vol-data',
  data: '/data',
};
const mount = { at: '/data', uuid: 'u', type: 'ext4', options: 'defaults' };
const cluster: AdoptedCluster = {
  version: 1,
  name: 'kv',
  service: 'etcd',
  unit: 'etcd',
  login: { user: 'admin', keyPair: 'ops', reachedAt: 'private' },
  terraform: 'ignores-ami',
  nodes: [{ ...node, mount, api: { scheme: 'http', host: '127.0.0.1', port: 2379 } }],
};
const image = { id: 'ami-2', name: 'kv-2', version: '2', status: 'released' } as const;

/** A fake account whose instance and image are compatible, unless the arguments override their attributes. */
function accountWith({ instance = {}, ami = {}, ...answers }: Readonly<Record<string, object>> = {}) {
  const both = { UsageOperation: 'RunInstances', EnaSupport: true };
  const described = {
    ...both,
    InstanceId: 'i-1',
    ImageId: 'ami-1',
    InstanceType: 'm5.large',
    CurrentInstanceBootMode: 'legacy-bios',
    State: { Name: 'running' },
    Placement: { AvailabilityZone: 'a' },
    ...instance,
  };
  const clients = awsClients({
    DescribeInstancesCommand: { Reservations: [{ Instances: [described] }] },
    DescribeInstanceAttributeCommand: {},
    // The image is deprecated and belongs to another account.
    DescribeImagesCommand: ({ IncludeDeprecated }: { readonly IncludeDeprecated?: boolean }) => ({
      Images: IncludeDeprecated === true ? [{ ...both, ImageId: 'ami-2', State: 'available', ...ami }] : [],
    }),
    ...answers,
  });
  return { ...adoptedAccount(), clients };
}

/** A fake connection to a cluster whose member reports this version. With null, neither the instance nor the member responds. */
function openedWith(version: string | null): AdoptedConnection {
  const silent = { kind: 'silent', because: 'timed out' } as const;
  const volume = { kind: 'mounted', cluster: 'kv', node: 'kv-1' } as const;
  const guest = {
    kind: 'answered',
    imageTest: 'passed',
    service: 'running',
    volume,
    addresses: [],
    dataOn: 'vol-data',
  } as const;
  const member = {
    kind: 'answered',
    healthy: true,
    term: 1,
    leader: 'kv-1',
    voters: ['kv-1'],
    appliedIndex: 1,
    sentinel: 'unread',
    digest: '',
    member: 'm1',
  } as const;
  const instance = {
    id: 'i-1',
    node: 'kv-1',
    image: 'ami-1',
    templateVersion: 1,
    zone: 'a',
    state: 'running',
    deletesOnTermination: [],
  } as const;
  const data = {
    id: 'vol-data',
    zone: 'a',
    attachment: { kind: 'attached', instance: 'i-1' },
    history: 'initialised',
  } as const;
  const members = [{ node: 'kv-1', at: 0, answer: version === null ? silent : { ...member, version } }];
  const observationPorts: ObservationPorts = {
    clock: { now: () => 0, sleep: () => Promise.resolve() },
    eyes: {
      cloud: () =>
        Promise.resolve({ instances: [instance], volumes: [data], snapshots: [], credentialsEnd: 'never' }),
      guests: () => Promise.resolve([{ instance: 'i-1', at: 0, answer: version === null ? silent : guest }]),
    },
    roots: {
      look: () =>
        Promise.resolve({
          attached: [{ instance: 'i-1', volume: 'vol-root' }],
          volumes: [],
          snapshots: [],
          tasks: [],
        }),
    },
    driver: { look: () => Promise.resolve({ members, guard: { kind: 'not-needed' }, unsafe: [] }) },
  };
  return { observationPorts, rules: etcd.rules.bind(etcd) } as AdoptedConnection;
}

function planned(running: string | null, serviceVersion: string) {
  const session = { account: accountWith(), cluster, opened: openedWith(running) };
  const last = { progress: nothingYet } as ObservedRun;
  return planRollout(adoptedTarget(session, { image, serviceVersion }), { intent: 'upgrade', last });
}

const failure = (reason: string, text: string): Partial<Record<keyof CommandFailed, unknown>> => ({
  exitCode: 4,
  reasons: [reason],
  message: expect.stringContaining(text),
});

const product = { ProductCodes: [{ ProductCodeId: 'abc' }] };

// Safety rule: Moult must refuse these incompatible images itself, because EC2 would do so only after the member was stopped.
test.each([
  [
    { instance: { UsageOperation: 'RunInstances:0010' } },
    'billing code RunInstances:0010, and ami-2 has RunInstances',
  ],
  [{ instance: product }, 'product codes abc, and ami-2 has none'],
  [{ ami: product }, 'product codes none, and ami-2 has abc'],
  [{ ami: { EnaSupport: false } }, 'has ENA enabled'],
  [{ instance: { SriovNetSupport: 'simple' } }, 'has SR-IOV enabled'],
  [{ instance: { TpmSupport: 'v2.0' } }, 'has NitroTPM enabled'],
  [{ instance: product, ami: { ...product, ImageOwnerAlias: 'aws-marketplace' } }, 'AWS Marketplace image'],
  [
    {
      ami: { BootMode: 'uefi' },
      DescribeInstanceTypesCommand: {
        InstanceTypes: [{ InstanceType: 'm5.large', SupportedBootModes: ['legacy-bios'] }],
      },
    },
    'boot mode uefi, which m5.large does not support',
  ],
])('an image is refused with %j', async (differences, text) => {
  await expect(chooseAdoptedImage(accountWith(differences), cluster, 'ami-2')).rejects.toMatchObject(
    failure('image-incompatible', text),
  );
});

test('an image may be deprecated, add features, and have the product code of the instance', async () => {
  const account = accountWith({
    instance: product,
    ami: { ...product, SriovNetSupport: 'simple', BootMode: 'uefi-preferred' },
  });
  expect(await chooseAdoptedImage(account, cluster, 'ami-2')).toMatchObject({ id: 'ami-2' });
  expect(account.lines).toEqual([]);
});

test('another boot mode is only a warning if the policy does not allow DescribeInstanceTypes', async () => {
  const account = accountWith({ ami: { BootMode: 'uefi' } });
  await chooseAdoptedImage(account, cluster, 'ami-2');
  expect(account.lines).toEqual([expect.stringContaining('changes the boot mode to uefi')]);
});

/** Fake EC2 responses in which a dry run of the root volume replacement fails with this error. */
const dryRun = (error: Error): AwsAnswers => ({
  CreateReplaceRootVolumeTaskCommand: ({ DryRun }: { readonly DryRun?: boolean }) =>
    DryRun === true ? error : {},
});
const denied = named('UnauthorizedOperation', 'Not authorized.');
const invalid = Object.assign(named('InvalidParameterValue', 'Wrong image.'), {
  $metadata: { httpStatusCode: 400 },
});

// Safety rule: no member is stopped for a replacement that EC2 would refuse.
test.each([
  ['account-not-ready', denied],
  ['root-not-replaceable', invalid],
])('an upgrade ends with %s before it begins if its dry run is refused', async (reason, error) => {
  const work = {
    account: accountWith(dryRun(error)),
    cluster,
    opened: openedWith('3.5.16'),
  } as const;
  await expect(upgradeCluster(await managedOf(work, { image: 'ami-2' }))).rejects.toMatchObject(
    failure(reason, error.message),
  );
});

test.each([
  ['an allowed upgrade', 'upgrade', 'run', named('DryRunOperation', ''), 0],
  ['the plan of a read-only identity', 'upgrade', 'preview', denied, 1],
  ['an upgrade whose dry run is throttled', 'upgrade', 'run', named('RequestLimitExceeded', ''), 1],
  ['a rollback whose dry run finds no image', 'rollback', 'run', invalid, 0],
] as const)('%s is not refused', async (...[, intent, purpose, error, warnings]) => {
  const account = accountWith(dryRun(error));
  const moves = [
    { node: 'kv-1', place: 'follower', because: '', from: 'i-1', change: 'return', canary: true },
  ] as const;
  await checkReplacement(account, cluster, { intent, image, moves }, purpose);
  expect(account.lines).toHaveLength(warnings);
});

test('an unreachable cluster is reported as such, with --via', async () => {
  await expect(planned(null, '3.5.30')).rejects.toMatchObject(failure('ssh-failed', '--via USER@HOST'));
});

test('a plan says if the upgrade cannot be rolled back', async () => {
  expect(await planned('3.4.23', '3.5.30')).toMatchObject({
    plan: {
      cautions: expect.arrayContaining([
        'Rollback to 3.4.23 is not possible once every member runs 3.5.30.',
      ]) as unknown,
    },
  });
  expect(JSON.stringify(await planned('3.5.16', '3.5.30'))).not.toContain('Rollback to');
});

test('a refused rollback names the snapshots of the data from the last upgrade', async () => {
  const snapshot = (SnapshotId: string, plan: string) => ({
    SnapshotId,
    Tags: Object.entries({ environment: '_adopted', node: 'kv-1', plan }).map(([key, Value]) => ({
      Key: `moult:${key}`,
      Value,
    })),
  });
  const account = accountWith({
    DescribeSnapshotsCommand: (input: object) => ({
      Snapshots: [
        snapshot('snap-older', 'p0'),
        snapshot('snap-data', 'p1'),
        ...(JSON.stringify(input).includes('vol-data') ? [] : [snapshot('snap-root', 'p1')]),
      ],
    }),
  });
  const last = {
    progress: { ...nothingYet, plan: { hash: 'p1', moves: [], nodes: [] } } as unknown as Progress,
  } as ObservedRun;
  const target = adoptedTarget(
    { account, cluster, opened: openedWith('3.5.30') },
    { image, serviceVersion: '3.4.23' },
  );
  await expect(planRollout(target, { intent: 'rollback', last })).rejects.toMatchObject(
    failure('no-way-back', 'from the upgrade: kv-1 snap-data.'),
  );
});

// Safety rule: no member is stopped for an image that would start it without its data.
test('an upgrade to an image that is known to be unsafe is refused before it begins', async () => {
  const account = accountWith(dryRun(named('DryRunOperation', '')));
  await (await readStoredVerdict(account, cluster, 'ami-2')).write({ kind: 'unsafe', because: 'it started' });
  const work = { account, cluster, opened: openedWith('3.5.16') } as const;
  await expect(upgradeCluster(await managedOf(work, { image: 'ami-2' }))).rejects.toMatchObject({
    reasons: ['image-starts-without-data'],
  });
});

test('plan and upgrade take an image whose trial has no result only with --accept-loss, which the plan records', async () => {
  const account = accountWith(dryRun(named('DryRunOperation', '')));
  await (await readStoredVerdict(account, cluster, 'ami-2')).write({ kind: 'undecided', because: 'it hung' });
  const work = { account, cluster, opened: openedWith('3.5.16') } as const;
  const open = async (acceptLoss: readonly string[]) => {
    const managed = (await managedOf(work, { image: 'ami-2', acceptLoss })).forCommand('upgrade');
    const request = { intent: 'upgrade', last: managed.last } as const;
    const target = await managed.check(request);
    if (target === null) throw new Error('The upgrade has no target.');
    const planned = await planRollout(target, request);
    return {
      planned,
      plan: async () => (await managed.preview()).target?.checkPlan(planned),
      upgrade: () => managed.prepare({ target, planned }),
    };
  };
  const refused = await open([]);
  await expect(refused.plan()).rejects.toMatchObject({ reasons: ['image-unchecked'] });
  await expect(refused.upgrade()).rejects.toMatchObject({ reasons: ['image-unchecked'] });
  const accepted = await open(['ami-2']);
  await accepted.plan();
  await accepted.upgrade();
  expect(JSON.stringify(accepted.planned)).toContain('ami-2 is accepted with --accept-loss');
});
