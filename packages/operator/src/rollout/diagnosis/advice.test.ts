import type { MemberProblem, ProblemKind } from '@moult/rolling-upgrade/internal';
import { breakNode } from '@moult/rolling-upgrade/simulator';
import { describe, expect, test, vi } from 'vitest';
import { growFileSystems } from '../../provisioned/rollout/grow-file-systems.js';
import { writeReport } from '../report/write-report.js';
import { createCluster, lock, problem } from '../../testing/troubled-cluster.js';
import { runUntil } from '../../testing/unfinished-operations.js';
import { adviseOnProblem } from './remedies.js';
import { adoptedHints } from '../../locate/hints.js';

test('a remedy for an adopted cluster runs through its own ssh command', () => {
  const hints = adoptedHints('own', { options: {}, args: [], environment: {} });
  const command = { via: 'ssh', words: ['sudo mv a b && sudo systemctl restart kv'] } as const;
  const remedy = { instruction: 'Move the file.', command };
  expect(adviseOnProblem(hints, 'kv-2', { ...problem('blocked'), remedy })).toEqual({
    sentence: 'kv-2: Move the file.',
    next: {
      command: 'ssh',
      args: ['kv-2', '--', ...command.words],
      text: "npx moult cluster ssh own kv-2 -- 'sudo mv a b && sudo systemctl restart kv'",
    },
    cure: 'in-place',
  });
});

describe('status', () => {
  test.each<[ProblemKind, string]>([
    ['damaged-data', 'replace kv-2 --rebuild'],
    ['stale-data', 'replace kv-2 --rebuild'],
    ['disk-full', 'apply'],
    ['bad-setting', 'replace kv-2'],
    ['wrong-version', 'logs kv-2 --since 15m'],
    ['crashing', 'replace kv-2'],
    ['machine-fault', 'replace kv-2'],
    ['catching-up', 'logs kv-2 --since 15m'],
  ])('shows %s beside the member, and advises %s', async (kind, expected) => {
    const { operator, down } = createCluster();
    down['kv-2'] = [problem(kind)];
    const { said, next, status } = await operator.run('status');
    expect(next).toBe(expected);
    expect(said).toContain(`kv-2 is unhealthy: the cause is ${kind}`);
    expect(said).not.toContain('may still serve');
    expect(said).not.toContain('cause is unknown');
    expect(status?.nodes[1]).toMatchObject({ isHealthy: false, problems: [{ kind }] });
  });

  test.each(['kv-1', 'kv-2', 'kv-3'])('advises the release of a lock on %s, leader or not', async (node) => {
    const { operator, running } = createCluster();
    running[node] = [problem('catching-up'), lock];
    const { status } = await operator.run('status');
    expect(status?.nodes.filter(({ isHealthy }) => !isHealthy)).toMatchObject([{ node }]);
    expect(status?.next).toMatchObject({ command: 'connect', args: ['--', 'shell', 'unlock(); exit'] });
  });

  test('advises no new machine for a single member that rejects the login', async () => {
    const { operator, denied } = createCluster();
    denied.add('kv-2');
    expect(await operator.run('status')).toMatchObject({ next: 'logs kv-2 --since 15m' });
  });

  test('calls the cause unknown if the driver gives none', async () => {
    const { operator, running } = createCluster();
    running['kv-2'] = [];
    expect((await operator.run('status')).said).toMatch(/kv-2 is unhealthy: .*cause is unknown/);
  });

  test('advises apply if most disks are full, although the last member cannot answer without them', async () => {
    const { operator, down } = createCluster();
    down['kv-2'] = down['kv-3'] = [problem('disk-full')];
    down['kv-1'] = [];
    const { said, next } = await operator.run('status');
    expect(next).toBe('apply');
    expect(said).not.toContain('on this machine');
  });

  test('advises growth before a replacement that a full disk would refuse', async () => {
    const { operator, down } = createCluster([5, 5]);
    down['kv-1'] = [problem('disk-full')];
    down['kv-2'] = [problem('machine-fault')];
    expect(await operator.run('status')).toMatchObject({ next: 'apply' });
  });

  test("is not advised again after a peer's setting has refused the rebuild", async () => {
    const { operator, down } = createCluster(
      [3, 3],
      [{ node: 'kv-3', setting: 'delay', value: '1', because: 'it lags' }],
    );
    down['kv-2'] = [problem('damaged-data')];
    const { said, next } = await operator.run('replace kv-2 --rebuild');
    expect(said).toContain('stop the service on kv-2');
    expect(next).toBeNull();
  });

  test('does not count a starting member as failed, which would excuse an unreachable one', async () => {
    const { operator, down } = createCluster();
    down['kv-1'] = [problem('catching-up')];
    down['kv-2'] = [problem('disk-full')];
    down['kv-3'] = [];
    expect((await operator.run('status')).next).not.toBe('apply');
  });

  test('does not advise apply for a full disk while another node is unreachable', async () => {
    const { operator, down } = createCluster();
    down['kv-2'] = [problem('disk-full')];
    breakNode(operator.scenario, 'kv-3', 'frozen');
    expect(await operator.run('status')).toMatchObject({ next: 'status' });
  });
});

test.each(['apply', 'repair'])('%s gives a damaged member no new machine, but replace does', async (line) => {
  const { operator, down } = createCluster();
  down['kv-2'] = [problem('damaged-data')];
  expect(await operator.run(line)).toMatchObject({ exitCode: 4, next: 'replace kv-2 --rebuild' });
  expect(await operator.run('replace kv-2')).toMatchObject({ exitCode: 3, next: 'abort' });
});

test.each(['apply', 'repair'])('%s does not drop a lock with its machine, but replace does', async (line) => {
  const { operator, running } = createCluster();
  running['kv-1'] = [lock];
  expect(await operator.run(line)).toMatchObject({ exitCode: 4, next: 'connect -- shell unlock(); exit' });
  expect(await operator.run('replace kv-1')).toMatchObject({ exitCode: 3 });
});

test('apply grows the full volume of a member that is also locked', async () => {
  const { operator, running } = createCluster();
  running['kv-1'] = [problem('disk-full'), lock];
  operator.edit({ volume: { ...operator.definition.volume, sizeGiB: 12 } });
  await operator.run('apply');
  expect(growFileSystems).toHaveBeenCalled();
});

test('damage beside the data of a minority leads to a repair', async () => {
  const { operator, down } = createCluster([5, 5]);
  down['kv-2'] = down['kv-3'] = [{ ...problem('damaged-data'), sparesData: true }];
  expect(await operator.run('status')).toMatchObject({ next: 'replace kv-2 --rebuild' });
});

test('apply knows the first size of a grown ring, and advises the same as status', async () => {
  const { operator, down } = createCluster([5, 5]);
  Object.assign(operator.service.definition.backup ?? {}, {
    initialSize: { read: () => Promise.resolve(3) },
    listReplicaSets: () => [['kv-5']],
    listNeighbours: (_: unknown, initialSize: number) => (initialSize === 3 ? [['kv-1', 'kv-3']] : []),
  });
  down['kv-1'] = down['kv-3'] = [problem('damaged-data')];
  expect(await operator.run('status')).toMatchObject({ next: 'restore --from-survivor' });
  expect(await operator.run('apply')).toMatchObject({ exitCode: 4, next: 'restore --from-survivor' });
});

describe('no rebuild is advised', () => {
  test('for damage beside the data of a majority, and no restore either', async () => {
    const { operator, down } = createCluster();
    down['kv-2'] = [{ ...problem('damaged-data'), sparesData: true }];
    expect(await operator.run('status')).toMatchObject({ next: 'replace kv-2 --rebuild' });
    down['kv-3'] = down['kv-2'];
    const { said, next } = await operator.run('status');
    expect(next).toMatch(/^logs /);
    expect(said).not.toMatch(/--rebuild|restore/);
  });

  test.each<ProblemKind>(['disk-full', 'bad-setting', 'wrong-version', 'machine-fault'])(
    'if %s can explain the damage',
    async (kind) => {
      const { operator, down } = createCluster();
      down['kv-2'] = [problem('damaged-data'), problem(kind)];
      expect((await operator.run('status')).said).not.toContain('--rebuild');
    },
  );

  test('for the only member on a new image', async () => {
    const { operator, down } = createCluster();
    operator.edit({ version: '2' });
    await runUntil(operator, 'apply', 'retire-old');
    await operator.run('abort');
    const { status } = await operator.run('status');
    down[status?.nodes.find(({ version }) => version === '2')?.node ?? ''] = [problem('damaged-data')];
    const { said, next } = await operator.run('status');
    expect(said).toMatch(/its data may be intact. Only if it was healthy on this image before/);
    expect(next).toMatch(/^logs /);
  });

  test('for a damaged majority, which needs a restore', async () => {
    const { operator, down } = createCluster();
    down['kv-2'] = down['kv-3'] = [problem('damaged-data')];
    const { said } = await operator.run('status');
    expect(said).toContain('moult restore');
    expect(said).not.toContain('--rebuild');
  });

  test('for a majority that still answers, and no restore either', async () => {
    const { operator, running } = createCluster();
    running['kv-2'] = running['kv-3'] = [problem('damaged-data')];
    const { said, next } = await operator.run('status');
    expect(next).toMatch(/^logs /);
    expect(said).not.toMatch(/--rebuild|restore/);
  });

  test('while another member is unreachable, and no restore either', async () => {
    const { operator, down } = createCluster();
    down['kv-2'] = [problem('damaged-data')];
    breakNode(operator.scenario, 'kv-3', 'frozen');
    const { said, next } = await operator.run('status');
    expect(next).toBe('status');
    expect(said).not.toContain('--rebuild');
  });
});

describe('a halt', () => {
  async function haltWith(cause: MemberProblem) {
    const cluster = createCluster();
    const { operator, down } = cluster;
    const end = await runUntil(
      operator,
      'replace kv-1',
      'start-service',
      () => void (down['kv-2'] = [cause]),
    );
    return { ...cluster, end };
  }

  test.each<[MemberProblem, string]>([
    [lock, 'connect -- shell unlock(); exit'],
    [problem('damaged-data'), 'abort'],
    [problem('crashing'), 'abort'],
    [problem('unknown'), 'logs kv-2 --since 15m'],
    [problem('catching-up'), 'resume'],
  ])('names $kind, and advises the same as status', async (cause, next) => {
    const { operator, end } = await haltWith(cause);
    expect(end).toMatchObject({ exitCode: 3, next });
    expect(end.said).toMatch(new RegExp(`waits: .*kv-2: ${cause.message}`));
    expect(end.said).toContain(`seen: member-health: kv-2: ${cause.message}`);
    expect(await operator.run('status')).toMatchObject({ next });
  });

  test('of a repair that a new machine has not helped does not lead to another one', async () => {
    const { operator, down } = createCluster();
    down['kv-2'] = [problem('bad-setting')];
    expect(await operator.run('replace kv-2')).toMatchObject({ exitCode: 3 });
    expect(await operator.run('abort')).toMatchObject({ next: 'logs kv-2 --since 15m' });
    expect(await operator.run('status')).toMatchObject({ next: 'logs kv-2 --since 15m' });
  });

  test('of a resize advises an abort if a staying member is damaged', async () => {
    const { operator, down } = createCluster([3, 5]);
    operator.edit({ nodes: 5 });
    const end = await runUntil(
      operator,
      'apply',
      'add-member',
      () => void (down['kv-2'] = [problem('damaged-data')]),
    );
    expect(end).toMatchObject({ next: 'abort' });
    expect(await operator.run('status')).toMatchObject({ next: 'abort' });
  });

  test('of a repair offers no rollback in its report, which would undo the last upgrade', async () => {
    await haltWith(problem('unknown'));
    const entries = (await vi.mocked(writeReport).mock.lastCall?.[1].journal.read(0)) ?? [];
    const next = entries.flatMap(({ fact }) => (fact.kind === 'halted' ? fact.halt.next : []));
    expect(next.map(({ command }) => command)).toEqual(['resume', 'abort']);
  });

  test('has the cure in its report too', async () => {
    await haltWith(lock);
    const entries = (await vi.mocked(writeReport).mock.lastCall?.[1].journal.read(0)) ?? [];
    const [first] = entries.flatMap(({ fact }) => (fact.kind === 'halted' ? fact.halt.next : []));
    expect(first?.when).toMatch(/Unlock it\..*connect.*unlock\(\)/);
  });

  test('that is aborted does not call the healthy replacement out', async () => {
    const { operator } = await haltWith(problem('damaged-data'));
    const { said, reasons } = await operator.run('abort');
    expect(said).not.toContain('still out');
    expect(said).toContain('aborted before kv-1 was verified');
    expect(reasons).toEqual(['aborted', 'aborted-incomplete']);
  });

  test('for a full disk lets the volumes grow, and the run resume', async () => {
    const { operator, down, end } = await haltWith(problem('disk-full'));
    expect(end.next).toBe('apply');
    const sizeGiB = operator.definition.volume.sizeGiB + 1;
    operator.edit({ volume: { ...operator.definition.volume, sizeGiB } });
    expect(await operator.run('apply')).toMatchObject({ exitCode: 3, next: 'resume' });
    expect([...operator.account.modifiedSizes.values()]).toEqual([sizeGiB, sizeGiB, sizeGiB]);
    expect(vi.mocked(growFileSystems).mock.lastCall?.[2]).toEqual({ sizeGiB });
    down['kv-2'] = undefined;
    expect(await operator.run('resume')).toMatchObject({ exitCode: 0 });
  });
});
