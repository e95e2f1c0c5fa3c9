import { describe, expect, test } from 'vitest';
import type { ClusterSite } from '../ec2/cluster.js';
import { instanceAnswer, noInstance, tagSet, testSite, volumeAnswer } from '../testing/answers.js';
import { createObserver } from '../testing/scripted-observer.js';

const mine = { 'moult:environment': 'test', 'moult:cluster': 'consul', 'moult:node': 'consul-1' };

/** Blocks the first call until `letGo` is called. */
function holdFirst(ec2: { readonly config: { requestHandler: unknown } }): { letGo(): void } {
  const handler = ec2.config.requestHandler as { handle: (request: unknown) => Promise<unknown> };
  const handle = handler.handle.bind(handler);
  let letGo = (): void => undefined;
  const held = new Promise<void>((go) => (letGo = go));
  let calls = 0;
  handler.handle = async (request) => {
    calls += 1;
    if (calls === 1) await held;
    return handle(request);
  };
  return { letGo: () => letGo() };
}

const instance = async (answer: string) =>
  (await createObserver({ DescribeInstances: [answer] }).observer.cloud('consul', ['vol-1'])).instances;

test('a cluster is observed in three calls, by its tags and volume ids', async () => {
  const { observer, calls } = createObserver({});
  await observer.cloud('consul', ['vol-1', 'vol-2']);
  expect(calls.map((one) => one.get('Action')).sort()).toEqual([
    'DescribeInstances',
    'DescribeSnapshots',
    'DescribeVolumes',
  ]);
  const values = calls.flatMap((one) => [...one.values()]);
  expect(values).toEqual(
    expect.arrayContaining(['tag:moult:environment', 'test', 'tag:moult:cluster', 'consul', 'vol-2']),
  );
});

test('pages are followed to the last', async () => {
  const page = (next: string): string => `${instanceAnswer()}<nextToken>${next}</nextToken>`;
  const script = { DescribeInstances: [page('a'), page('b'), instanceAnswer()] };
  const { observer } = createObserver(script);
  expect((await observer.cloud('consul', ['vol-1'])).instances).toHaveLength(3);
});

test('a cluster without volumes does not list all volumes of the account', async () => {
  const { observer, calls } = createObserver({});
  await observer.cloud('consul', []);
  expect(calls.map((one) => one.get('Action'))).toEqual(['DescribeInstances']);
});

test('the template version comes from the tag set at launch, else from EC2’s own, else it is 0', async () => {
  const version = async (tags: Record<string, string>) =>
    (await instance(instanceAnswer({ tags: { ...mine, ...tags } })))[0]?.templateVersion;
  expect(await version({ 'moult:template-version': '7', 'aws:ec2launchtemplate:version': '9' })).toBe(7);
  expect(await version({ 'aws:ec2launchtemplate:version': '9' })).toBe(9);
  expect(await version({})).toBe(0);
  expect(await version({ 'moult:template-version': 'seven' })).toBe(0);
});

test('an instance without a node’s name is left out', async () => {
  const tags = { 'moult:environment': 'test', 'moult:cluster': 'consul' };
  expect(await instance(instanceAnswer({ tags }))).toEqual([]);
});

test('EC2’s state reason is reported if there is one', async () => {
  const reason = 'Server.InternalError: Internal error on launch';
  const told = instanceAnswer({}).replace(
    '</instanceState>',
    `</instanceState><stateReason><code>Server.InternalError</code><message>${reason}</message></stateReason>`,
  );
  expect(await instance(told)).toMatchObject([{ because: reason }]);
  expect((await instance(instanceAnswer({})))[0]).not.toHaveProperty('because');
});

test('volumes with DeleteOnTermination are reported, or "unread" if EC2 omits the flag', async () => {
  expect(await instance(instanceAnswer({ data: 'true' }))).toMatchObject([
    { deletesOnTermination: ['vol-1'] },
  ]);
  expect(await instance(instanceAnswer({ data: 'false' }))).toMatchObject([{ deletesOnTermination: [] }]);
  const silent = instanceAnswer({ data: 'false' }).replace(
    '<deleteOnTermination>false</deleteOnTermination>',
    '',
  );
  expect(await instance(silent)).toMatchObject([{ deletesOnTermination: 'unread' }]);
});

test.each([
  ['attached', 'attached'],
  ['attaching', 'attaching'],
  ['detaching', 'detaching'],
  ['busy', 'detaching'],
] as const)('a volume that EC2 calls %s is %s', async (state, kind) => {
  const { observer } = createObserver({ DescribeVolumes: [volumeAnswer({ state })] });
  expect((await observer.cloud('consul', ['vol-1'])).volumes).toMatchObject([
    { attachment: { kind, instance: 'i-1' } },
  ]);
});

test('a volume without the tag is blank, with it initialised, whatever its value', async () => {
  const history = async (tags: Record<string, string>) => {
    const { observer } = createObserver({ DescribeVolumes: [volumeAnswer({ tags })] });
    return (await observer.cloud('consul', ['vol-1'])).volumes[0]?.history;
  };
  expect(await history(mine)).toBe('blank');
  expect(await history({ ...mine, 'moult:initialised': '' })).toBe('initialised');
});

test('snapshots without a plan are not the engine’s', async () => {
  const one = (id: string, tags: Record<string, string>): string =>
    `<item><snapshotId>${id}</snapshotId><volumeId>vol-1</volumeId><status>completed</status>${tagSet(tags)}</item>`;
  const answer = `<snapshotSet>${one('snap-1', { 'moult:plan': 'p' })}${one('snap-2', {})}</snapshotSet>`;
  const { observer } = createObserver({ DescribeSnapshots: [answer] });
  expect((await observer.cloud('consul', ['vol-1'])).snapshots).toEqual([
    { id: 'snap-1', volume: 'vol-1', plan: 'p', state: 'completed' },
  ]);
});

test('an EC2 response that lacks a required field is rejected, naming it', async () => {
  const strange = instanceAnswer().replace('<name>running</name>', '<name>sleeping</name>');
  await expect(instance(strange)).rejects.toThrow(
    /EC2 returned an unexpected description of an instance: [\s\S]*State\.Name/,
  );
});

test('an unreachable cloud is an error, not an empty cluster', async () => {
  const { observer } = createObserver({ DescribeVolumes: [{ code: 'UnauthorizedOperation', status: 403 }] });
  await expect(observer.cloud('consul', ['vol-1'])).rejects.toMatchObject({ name: 'UnauthorizedOperation' });
  await expect(observer.cloud('etcd', [])).rejects.toThrow('This observer is for consul, not for etcd.');
});

const status = {
  imageTest: 'passed',
  service: 'running',
  volume: { kind: 'mounted', environment: 'test', cluster: 'consul', node: 'consul-1' },
  addresses: ['10.0.0.40', '10.0.0.16'],
};

test('each instance is queried directly, and an unreachable one is reported with the reason', async () => {
  const { observer } = createObserver({}, { 'i-1': status });
  expect(await observer.guests(['i-1', 'i-2'])).toEqual([
    {
      instance: 'i-1',
      at: 42,
      answer: {
        ...status,
        kind: 'answered',
        volume: { kind: 'mounted', cluster: 'consul', node: 'consul-1' },
      },
    },
    { instance: 'i-2', at: 42, answer: { kind: 'silent', because: 'i-2 accepts no SSH login yet' } },
  ]);
});

test('an observation keeps the sessions to running instances, and closes all others', async () => {
  const { observer, sshPool } = createObserver({
    DescribeInstances: [instanceAnswer({ tags: mine }), noInstance],
  });
  await observer.cloud('consul', ['vol-1']);
  await observer.guests([]);
  await observer.cloud('consul', ['vol-1']);
  expect(sshPool.kept).toEqual([['i-1'], []]);
});

test('simultaneous callers share one response, and a later caller gets a new one', async () => {
  let now = 0;
  const { observer, calls } = createObserver({}, {}, () => now);
  const [one, other] = await Promise.all([
    observer.cloud('consul', ['vol-1']),
    observer.cloud('consul', ['vol-1']),
  ]);
  expect(other).toBe(one);
  expect(calls).toHaveLength(3);
  await observer.cloud('consul', ['vol-1']);
  expect(calls).toHaveLength(6);
  const early = observer.cloud('consul', ['vol-1']);
  now = 51;
  await Promise.all([early, observer.cloud('consul', ['vol-1'])]);
  expect(calls).toHaveLength(12);
});

test('an observation that finishes after a later one returns its own result', async () => {
  let now = 0;
  const { observer, parts } = createObserver({}, {}, () => now);
  const late = holdFirst(parts.ec2Reads);
  const early = observer.cloud('consul', ['vol-1']);
  now = 51;
  await observer.cloud('consul', ['vol-1']);
  late.letGo();
  expect((await early).instances).toEqual([]);
});

// Safety rule: the engine identifies a volume by cluster and node name only, so another environment's volume must get other names.
test('a volume of the same node in another environment does not look like ours', async () => {
  const volume = { ...status.volume, environment: 'prod' };
  const { observer } = createObserver({}, { 'i-1': { ...status, volume } });
  expect(await observer.guests(['i-1'])).toMatchObject([{ answer: { volume: { cluster: 'prod/consul' } } }]);
});

test('an instance with an invalid response counts as unreachable, and its session is dropped', async () => {
  const { observer, sshPool } = createObserver({}, { 'i-1': { ...status, service: 'dunno' } });
  const [seen] = await observer.guests(['i-1']);
  expect(seen?.answer).toMatchObject({ kind: 'silent' });
  expect(JSON.stringify(seen?.answer)).toContain('i-1 returned an unexpected answer in service');
  expect(sshPool.dropped).toEqual(['i-1']);
});

/** A cluster that is large enough for observations to cover only some nodes. */
const large: ClusterSite = {
  ...testSite,
  nodes: testSite.nodes.flatMap((node) =>
    Array.from({ length: 21 }, (_, at) => ({
      ...node,
      name: `consul-${at + 1}`,
      volumeId: `vol-${at + 1}`,
    })),
  ),
};

const sentTo = (calls: readonly URLSearchParams[], action: string): readonly string[] =>
  calls.filter((one) => one.get('Action') === action).flatMap((one) => [...one.values()]);

test('a partial observation of a large cluster covers those nodes, and closes sessions to terminated instances', async () => {
  const gone = instanceAnswer({ tags: mine, state: 'terminated' });
  const script = { DescribeInstances: [instanceAnswer({ tags: mine }), gone] };
  const { observer, calls, sshPool } = createObserver(script, {}, () => 42, large);
  await observer.cloud('consul', ['vol-1'], ['consul-1']);
  expect(sentTo(calls, 'DescribeInstances')).toEqual(expect.arrayContaining(['tag:moult:node', 'consul-1']));
  expect(sshPool.dropped).toEqual([]);
  await observer.cloud('consul', ['vol-1'], ['consul-1']);
  expect(sshPool.dropped).toEqual(['i-1']);
  expect(sshPool.kept).toEqual([]);
});

test('a small cluster is always observed as a whole', async () => {
  const { observer, calls, sshPool } = createObserver({
    DescribeVolumes: [volumeAnswer({ state: 'attached' })],
  });
  expect((await observer.cloud('consul', [], ['consul-2'])).volumes).toEqual([]);
  expect(sentTo(calls, 'DescribeInstances')).not.toContain('tag:moult:node');
  expect(sshPool.kept).toEqual([[]]);
  expect(await observer.instanceOf('consul-1')).toBe('i-1');
  expect(calls).toHaveLength(2);
});

describe('a member’s instance', () => {
  const attached = volumeAnswer({ state: 'attached' });

  test('is taken from the observation in flight', async () => {
    const { observer, calls } = createObserver({ DescribeVolumes: [attached] });
    const [, instance] = await Promise.all([
      observer.cloud('consul', ['vol-1']),
      observer.instanceOf('consul-1'),
    ]);
    expect(instance).toBe('i-1');
    expect(calls).toHaveLength(3);
  });

  test('is queried again if the cached one is too old', async () => {
    let now = 0;
    const moved = volumeAnswer({ state: 'attached', instance: 'i-2' });
    const { observer, calls } = createObserver({ DescribeVolumes: [attached, moved] }, {}, () => now);
    expect(await observer.instanceOf('consul-1')).toBe('i-1');
    now = 60_000;
    expect(await observer.instanceOf('consul-1')).toBe('i-1');
    expect(calls).toHaveLength(1);
    expect(await observer.instanceOf('consul-1', 59_999)).toBe('i-2');
    expect(calls).toHaveLength(2);
  });

  test('is unknown while its volume is moving, and a cloud error is reported', async () => {
    const { observer } = createObserver({ DescribeVolumes: [volumeAnswer({ state: 'attaching' })] });
    await expect(observer.instanceOf('consul-1')).rejects.toThrow(
      'the volume of consul-1 is attached to no instance',
    );
    const denied = createObserver({ DescribeVolumes: [{ code: 'UnauthorizedOperation', status: 403 }] });
    await expect(denied.observer.instanceOf('consul-1')).rejects.toMatchObject({
      name: 'UnauthorizedOperation',
    });
  });
});
