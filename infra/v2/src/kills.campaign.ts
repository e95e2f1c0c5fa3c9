import type { S3Journal } from '@moult/aws';
import { consulService } from '@moult/cli';
import {
  expectReasons,
  killsAround,
  Laboratory,
  type Moment,
  scripts,
  settingsWith,
} from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runOn } from './testing/shells.js';

const { v1, v2 } = scripts.consul;

type Entry = Awaited<ReturnType<S3Journal['read']>>[number];
/** Steps that replace root volumes, restart in place, convert data, change members or send described calls: Consul's upgrades take none. */
type OtherStep =
  | `${string}-member`
  | 'finish-resize'
  | 'run-script'
  | 'reboot'
  | 'finish-restart'
  | `${'before' | 'after'}-${string}`
  | 'undo-calls'
  | 'snapshot-root'
  | 'replace-root'
  | 'complete-snapshot'
  | `${string}-standby`
  | `${string}-successor`
  | 'remove-peer'
  | `${string}-data`;
type StepName = Exclude<Extract<Entry['fact'], { readonly kind: 'step-started' }>['step'], OtherStep>;

/**
 * Classifies all remaining steps, so that adding a step causes a compile error here. `effect`: the step changes something. `wait`: it waits
 * for the instance, which often acts by itself; a separate test covers an instance that does not. `aborts`: it runs only after an abort.
 * Consul 1.8 cannot transfer leadership, so `hand-over` only observes.
 */
const kinds: Readonly<Record<StepName, 'effect' | 'wait' | 'aborts'>> = {
  'set-guard': 'effect',
  launch: 'effect',
  'test-replacement': 'wait',
  'save-snapshot': 'effect',
  'hand-over': 'wait',
  'take-down': 'effect',
  'detach-volume': 'effect',
  'move-address': 'effect',
  'snapshot-volume': 'effect',
  'attach-volume': 'effect',
  'mount-volume': 'wait',
  'start-service': 'wait',
  prove: 'wait',
  'retire-old': 'effect',
  'restore-guard': 'effect',
  'remove-unused': 'aborts',
};

/** The order of the steps in each strategy. */
const orders: Readonly<Record<'swap' | 'replace', readonly StepName[]>> = {
  swap: [
    ...(['set-guard', 'launch', 'test-replacement', 'save-snapshot', 'hand-over', 'take-down'] as const),
    ...(['detach-volume', 'move-address', 'snapshot-volume', 'attach-volume', 'mount-volume'] as const),
    ...(['start-service', 'prove', 'retire-old', 'restore-guard'] as const),
  ],
  replace: [
    ...([
      'set-guard',
      'save-snapshot',
      'hand-over',
      'take-down',
      'detach-volume',
      'snapshot-volume',
    ] as const),
    ...(['launch', 'test-replacement', 'move-address', 'attach-volume', 'mount-volume'] as const),
    ...(['start-service', 'prove', 'retire-old', 'restore-guard'] as const),
  ],
};

/** A comma-separated list of the steps to test. All steps with both strategies take an hour. */
const chosen = process.env['MOULT_STEPS']?.split(',');

function momentsOf(strategy: keyof typeof orders): readonly Moment[] {
  return orders[strategy]
    .filter((step) => chosen?.includes(step) !== false)
    .flatMap((step) => killsAround(step, kinds[step] === 'effect' ? 'effect' : 'wait'));
}

const values: ReadonlyMap<string, string> = new Map(
  Array.from({ length: 50 }, (_, at) => [`kept/${String(at)}`, `value ${String(at)}`]),
);

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(consulService, Math.floor(Math.random() * 1_000));
  const created = await lab.type([v1, 'create']);
  if (created.code !== 0) throw new Error(created.said);
  await using cluster = await lab.openForObservation();
  await clusterValues(consulService, cluster.reach).write(values);
}, 600_000);

afterAll(() => lab[Symbol.asyncDispose]());

test('every step of an upgrade is covered', () => {
  const all = (Object.keys(kinds) as StepName[]).filter((step) => kinds[step] !== 'aborts').sort();
  for (const order of Object.values(orders)) expect([...order].sort()).toEqual(all);
});

test.each([['swap'], ['replace']] as const)(
  'an upgrade by %s that is killed before and after every step ends like an uninterrupted one',
  async (strategy) => {
    const env = { MOULT_STRATEGY: strategy };
    // Alternate between upgrade and rollback, so that each case has work to do, also when run alone.
    const { release } = await lab.describe();
    const command = [v2, release === 'infra-v1' ? 'upgrade' : 'rollback'] as const;
    const [instances, volumes, before] = [await lab.instances(), await lab.volumes(), await lab.census()];
    for (const moment of momentsOf(strategy)) {
      const end = await lab.type(command, { env, endsAt: moment });
      const where = `${strategy}: ${moment.fact} of ${moment.step}`;
      process.stdout.write(`${where}: ${end.code === null ? 'killed' : `ended with ${String(end.code)}`}\n`);
      expect(end.code, `${where}: ${end.said}`).toBeNull();
    }
    const last = await lab.type(command, { env });
    expect(last.code, last.said).toBe(0);
    await lab.expectConverged(env);

    const after = await lab.instances();
    expect(after).toHaveLength(3);
    expect(after.filter((id) => instances.includes(id))).toEqual([]);
    expect(await lab.volumes()).toEqual(volumes);
    const snapshot = (before['snapshot'] ?? 0) + 3;
    expect(await lab.census()).toMatchObject({ instance: 3, volume: 3, 'root volume': 3, snapshot });
    await using cluster = await lab.openForObservation();
    expect(await clusterValues(consulService, cluster.reach).missing(values)).toEqual([]);
    // Negative control: a key that was never written is missing on every member.
    expect(
      await clusterValues(consulService, cluster.reach).missing(new Map([['kept/no', 'x']])),
    ).toHaveLength(3);
  },
  2_400_000,
);

test('an instance that does not mount and start by itself is told to, even if the runner is killed around that', async () => {
  const [instances, volumes] = [await lab.instances(), await lab.volumes()];
  const { release } = await lab.describe();
  const command = [v2, release === 'infra-v1' ? 'upgrade' : 'rollback'] as const;
  await using sshPool = lab.sshPool();
  let idle: Promise<string> | undefined;
  const stopWaiting = async (): Promise<string> => {
    const [replacement = ''] = (await lab.instances()).filter((id) => !instances.includes(id));
    return runOn(
      sshPool,
      replacement,
      'sudo systemctl stop moult-await.service; systemctl is-active moult-await.service',
    );
  };
  for (const moment of ['mount-volume', 'start-service'].flatMap((step) => killsAround(step))) {
    const end = await lab.type(command, {
      env: { MOULT_SETTINGS: settingsWith({ launchAhead: 'none' }) },
      endsAt: moment,
      onLine: (line) => {
        if (/test-replacement .*✓/.test(line)) idle ??= stopWaiting();
      },
    });
    expect(end.code, `${moment.fact} of ${moment.step}: ${end.said}`).toBeNull();
  }
  expect(await idle).toBe('inactive');
  const last = await lab.type(command);
  expect(last.code, last.said).toBe(0);
  expect((await lab.instances()).filter((id) => instances.includes(id))).toEqual([]);
  expect(await lab.volumes()).toEqual(volumes);
  await using cluster = await lab.openForObservation();
  expect(await clusterValues(consulService, cluster.reach).missing(values)).toEqual([]);
}, 600_000);

test('an abort that is killed around each of its actions ends like an uninterrupted one', async () => {
  const [instances, volumes, before] = [await lab.instances(), await lab.volumes(), await lab.census()];
  const { release } = await lab.describe();
  // Kill the run at a point where a replacement instance exists, but no node has been taken down yet.
  const begun = await lab.type([v2, release === 'infra-v1' ? 'upgrade' : 'rollback'], {
    // Force the strategy `swap`. The cluster remembers an earlier test's strategy, and `replace` would stop the member before launching its
    // replacement.
    env: { MOULT_STRATEGY: 'swap' },
    endsAt: { when: 'written', fact: 'step-passed', step: 'launch', signal: 'SIGKILL' },
  });
  expect(begun.code, begun.said).toBeNull();
  const abort = [v2, 'abort', '--because', 'killed'] as const;
  for (const moment of ['remove-unused', 'restore-guard'].flatMap((step) => killsAround(step))) {
    const end = await lab.type(abort, { endsAt: moment });
    expect(end.code, `${moment.fact} of ${moment.step}: ${end.said}`).toBeNull();
  }
  const last = await lab.type(abort);
  expectReasons(last, ['aborted']);
  // EC2 reads are eventually consistent.
  await expect.poll(() => lab.census(), { timeout: 20_000 }).toEqual(before);
  expect(await lab.instances()).toEqual(instances);
  expect(await lab.volumes()).toEqual(volumes);
  await using cluster = await lab.openForObservation();
  expect(await clusterValues(consulService, cluster.reach).missing(values)).toEqual([]);
}, 600_000);
