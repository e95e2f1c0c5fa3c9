import { PutObjectCommand } from '@aws-sdk/client-s3';
import { knownRoots } from '@moult/rolling-upgrade';
import { expect, test } from 'vitest';
import { openLease } from '../state/lease.js';
import { controlRun } from '../rollout/control-run.js';
import { planRollout } from '../rollout/plan-rollout.js';
import { rollBackCluster } from '../rollout/rollback.js';
import { startRun } from '../rollout/run-rollout.js';
import { printClusterStatus } from '../rollout/status.js';
import { adoptedScenario, managedOf } from '../testing/adopted-scenario.js';
import { clusterTags } from '../testing/recorded-session.js';
import { instanceSurvey } from '../testing/surveys.js';
import { toExitCode } from '../testing/to-exit-code.js';
import { adopt } from './adopt.js';
import { adoptedTarget } from './adopted-target.js';
import { checkImage } from './check-image.js';
import { chooseAdoptedImage } from './choose-image.js';
import { listAdopted, type MemberNode } from './cluster/record.js';
import { readRootHistory, rootHistoryKey } from './cluster/root-history.js';
import { runRecordsOf } from './with-adopted-lease.js';
import { openPins } from './remembered-roots.js';
import { runCommand } from '../testing/run-commands.js';
import { releaseCommand } from '../commands/release/index.js';

const blob = Buffer.concat([Buffer.from([0, 0, 0, 11]), Buffer.from('ssh-ed25519'), Buffer.alloc(36)]);
const hostKeys = [{ type: 'ssh-ed25519', blob: blob.toString('base64') }];
const revoked = { ImageId: 'ami-2', State: 'available', Tags: [{ Key: 'moult:status', Value: 'revoked' }] };

async function createWorld() {
  const ec2 = { Snapshots: [] as object[], Images: [] as object[], ReplaceRootVolumeTasks: [] as object[] };
  const world = await adoptedScenario('', {
    DescribeSnapshotsCommand: () => ec2,
    DescribeImagesCommand: () => ec2,
    DescribeReplaceRootVolumeTasksCommand: () => ec2,
  });
  const { scenario, session } = world;
  scenario.rules.wayBack = () => ({ kind: 'allowed' });
  const upgrade = async (image = scenario.release('2').image, serviceVersion = '2'): Promise<number> => {
    const cluster = await managedOf(session);
    const { last } = cluster;
    const target = adoptedTarget(session, { image, serviceVersion });
    const planned = await planRollout(target, { intent: 'upgrade', last });
    if (planned.kind !== 'planned') throw new Error('nothing was planned');
    return toExitCode(cluster.runner, startRun(cluster.forCommand('upgrade'), { target, planned, last }));
  };
  const release = async (): Promise<void> => {
    const Tags = clusterTags({ plan: 'hash', node: 'kv' });
    for (const { volume, snapshot } of knownRoots((await managedOf(session)).last.progress)) {
      await openPins(session.account, 'kv').pin(volume, hostKeys);
      if (snapshot !== undefined) ec2.Snapshots.push({ SnapshotId: snapshot, Tags });
    }
    await runCommand(releaseCommand, { account: session.account, cluster: session.cluster }, {});
  };
  /** Runs a command for one node, and aborts its run. */
  const abortEarly = async (command: () => Promise<unknown>): Promise<void> => {
    const { interrupts } = session.account;
    const before = world.stopped.length;
    const readStopRequest = () => (world.stopped.length > before ? 'safe-point' : 'none');
    Object.assign(session.account, { interrupts: { ...interrupts, readStopRequest } });
    await command();
    Object.assign(session.account, { interrupts });
    await toExitCode(
      session.account,
      controlRun(await managedOf(session), { kind: 'abort', because: 'test' }),
    );
  };
  const images = () => [...scenario.world.cloud.machines.values()].map(({ root }) => root?.image);
  scenario.world.service.versions.set('ami-3', '2');
  const third = { ...scenario.release('2').image, id: 'ami-3' };
  return {
    ...world,
    abortEarly,
    images,
    third,
    ec2,
    upgrade,
    release,
    rollBack: async () => toExitCode(session.account, rollBackCluster(await managedOf(session))),
  };
}

async function adoptAgain(
  { scenario, session }: Awaited<ReturnType<typeof createWorld>>,
  { name = 'kv', root, ...changed }: Partial<MemberNode> & { readonly root?: string } = {},
) {
  const { attached = [] } = (await scenario.observe()).cloud.roots ?? {};
  const instances = attached.map(({ instance, volume }) =>
    instanceSurvey({ id: instance, root: root ?? volume ?? '' }),
  );
  const mount = { at: '/srv/kv', uuid: 'u', type: 'ext4', options: 'defaults' };
  const api = { scheme: 'http', host: 'localhost', port: 2379 } as const;
  const nodes = session.cluster.nodes.map((node) => ({ ...node, mount, api, ...changed }));
  const login = { user: 'admin', keyPair: null, reachedAt: 'private' } as const;
  const found = { service: 'etcd', unit: 'etcd', login, nodes };
  const survey = () => Promise.resolve({ found, instances, findings: [], members: [], hostKeys: new Map() });
  const confirm = () => Promise.resolve(true);
  const request = { name, survey, confirm, terraform: 'none', state: null, ask: null } as const;
  await adopt(session.account, request);
  return (await readRootHistory(session.account, name)).roots;
}

test('a node that was rolled back keeps its image across release and adopt', async () => {
  const world = await createWorld();
  const { crashingImages } = world.scenario.world.cloud;
  crashingImages.add('ami-2');
  expect([await world.upgrade(), await world.rollBack()]).toEqual([3, 0]);
  await world.release();
  const roots = await adoptAgain(world);
  const { attached = [] } = (await world.scenario.observe()).cloud.roots ?? {};
  const remembered = attached.map((one) => roots.find(({ volume }) => volume === one.volume)?.image);
  // The other nodes still have their original root volumes, whose image EC2 knows.
  expect(remembered).toEqual(['ami-1', undefined, undefined]);
  crashingImages.clear();
  expect([await world.upgrade(), await world.rollBack()]).toEqual([0, 0]);
  expect(world.images()).toEqual(Array(3).fill('ami-1'));
});

test('an upgrade can be rolled back after release and adopt, with the old host keys', async () => {
  const world = await createWorld();
  const { account } = world.session;
  await world.upgrade();
  await world.release();
  expect(await listAdopted(account.clients.s3, account.stateBucket)).toEqual([]);
  await adoptAgain(world);
  await world.release();
  const old = (await adoptAgain(world)).find(({ image }) => image === 'ami-1');
  expect(await openPins(account, 'kv').keysOf(old?.volume ?? '')).toEqual(hostKeys);
  await world.rollBack();
  const { members } = (await world.scenario.observe()).service;
  expect(members).toMatchObject(Array(3).fill({ answer: { version: '1' } }));
});

test.each([
  ['another name', { name: 'other' }, 3],
  ['another data volume', { volume: 'vol-9' }, 3],
  ['deleted snapshots', {}, 3],
  ['an unknown root volume', { root: 'vol-9' }, 0],
])('an old root volume is not inherited with %s', async (change, options, known) => {
  const world = await createWorld();
  await world.upgrade();
  await world.release();
  if (change === 'deleted snapshots') world.ec2.Snapshots = [];
  expect((await adoptAgain(world, options)).map(({ image }) => image)).toEqual(Array(known).fill('ami-2'));
});

test.each(['at once', 'after release and adopt', 'after an aborted rollback'])(
  'each node returns to its own image and version %s',
  async (when) => {
    const world = await createWorld();
    await world.abortEarly(world.upgrade);
    expect(await world.upgrade(world.third)).toBe(0);
    if (when === 'after an aborted rollback') await world.abortEarly(world.rollBack);
    if (when === 'after release and adopt') await world.release().then(() => adoptAgain(world));
    expect(world.images()).toContain('ami-3');
    expect([await world.rollBack(), world.images()]).toEqual([0, ['ami-2', 'ami-1', 'ami-1']]);
  },
);

test('the downgrade rules apply to the version of each node', async () => {
  const { scenario, abortEarly, upgrade, third, rollBack } = await createWorld();
  await abortEarly(upgrade);
  scenario.world.service.versions.set('ami-3', '3');
  scenario.rules.versionPath = () => ({ kind: 'allowed' });
  expect(await upgrade(third, '3')).toBe(0);
  scenario.rules.wayBack = ({ to }) =>
    to === '2' ? { kind: 'refused', because: 'no' } : { kind: 'allowed' };
  await expect(rollBack()).rejects.toMatchObject({ reasons: ['no-way-back'] });
});

/** Leaves the first node unhealthy on the second image. */
async function leaveNodeOut({ scenario, session, upgrade }: Awaited<ReturnType<typeof createWorld>>) {
  scenario.world.service.sickImages.add('ami-2');
  scenario.rules.wayBack = () => ({ kind: 'refused', because: 'no downgrades' });
  await upgrade();
  await toExitCode(session.account, controlRun(await managedOf(session), { kind: 'abort', because: 'test' }));
  scenario.rules.wayBack = () => ({ kind: 'allowed' });
}

test('a rollback passes over the faulty image of an aborted upgrade', async () => {
  const world = await createWorld();
  await leaveNodeOut(world);
  expect(world.images()).toContain('ami-2');
  expect([await world.upgrade(world.third), await world.rollBack()]).toEqual([0, 0]);
  expect(world.images()).toEqual(Array(3).fill('ami-1'));
});

test('status advises no rollback while another adopted node is unreachable', async () => {
  const world = await createWorld();
  await leaveNodeOut(world);
  world.scenario.world.lose('kv-3');
  await printClusterStatus((await managedOf(world.session)).forCommand('read'));
  expect(world.lines.slice(-3).join('\n')).toMatch(
    /^Decide how to repair kv-3,.*\n.* restart kv-3\nnext: .* logs kv-3/,
  );
});

test('an alarm that blocks the rollback after an abort does not lead back to status', async () => {
  const world = await createWorld();
  await leaveNodeOut(world);
  const { driver } = world.session.opened.observationPorts;
  const observe = driver.look.bind(driver);
  const unsafe = [{ node: 'kv-2', setting: 'alarm', value: 'NOSPACE', because: 'full' }];
  driver.look = async (nodes) => ({ ...(await observe(nodes)), unsafe });
  await expect(world.rollBack()).rejects.toMatchObject({ reasons: ['unsafe-setting'], next: undefined });
});

test('an unreadable history blocks only an adoption that may need it', async () => {
  const world = await createWorld();
  const { account } = world.session;
  const Key = rootHistoryKey(account, 'other');
  await account.clients.s3.send(new PutObjectCommand({ Bucket: account.stateBucket, Key, Body: '{' }));
  await expect(adoptAgain(world, { name: 'other' })).rejects.toThrow(Key);
  expect(await listAdopted(account.clients.s3, account.stateBucket)).toEqual([]);
  expect(await adoptAgain(world)).toEqual([]);
  expect(world.lines).toContainEqual(expect.stringContaining(Key));

  await world.upgrade();
  await world.release();
  world.ec2.ReplaceRootVolumeTasks = [
    { ReplaceRootVolumeTaskId: 'replacevol-1', InstanceId: 'i-1', TaskState: 'succeeded' },
  ];
  await expect(adoptAgain(world, { root: 'vol-9' })).rejects.toMatchObject({
    reasons: ['previous-root-missing'],
  });
  expect(await adoptAgain(world)).toHaveLength(6);
});

test('a revoked image is neither planned nor checked', async () => {
  const { ec2, session, upgrade } = await createWorld();
  ec2.Images = [revoked];
  const image = await chooseAdoptedImage(session.account, session.cluster, 'ami-2');
  const refusal = { exitCode: 4, reasons: ['image-not-releasable'] };
  await expect(upgrade(image)).rejects.toMatchObject(refusal);
  await expect(checkImage(session.account, session.cluster, image)).rejects.toMatchObject(refusal);
});

test('an image that was revoked after the plan stops no member', async () => {
  const { ec2, stopped, upgrade } = await createWorld();
  ec2.Images = [revoked];
  expect([await upgrade(), stopped]).toEqual([3, []]);
});

test('revoking an image does not block the rollback from it', async () => {
  const { ec2, scenario, upgrade, rollBack } = await createWorld();
  scenario.world.cloud.crashingImages.add('ami-2');
  expect(await upgrade()).toBe(3);
  ec2.Images = [revoked];
  await rollBack();
});

test('release deletes no record while another command holds the lease', async () => {
  const { session } = await createWorld();
  const records = runRecordsOf(session.account, session.cluster);
  await openLease(records, Date.now).acquire('grace', 60_000);
  await expect(
    runCommand(releaseCommand, { account: session.account, cluster: session.cluster }, {}),
  ).rejects.toMatchObject({
    reasons: ['busy'],
  });
  expect(await openLease(records, Date.now).holder()).toBe('grace');
});
