import { listKeptSnapshots, removeResource } from '@moult/aws/internal';
import { consulService } from '@moult/cli';
import {
  type ExpectedHalt,
  expectHalt,
  expectReasons,
  Laboratory,
  type Moment,
  scripts,
  settingsWith,
  type CommandEnd,
} from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runOn } from './testing/shells.js';

const { v1, v2 } = scripts.consul;

/** Engine settings with short deadlines for the steps that these tests make fail. */
const env = {
  MOULT_SETTINGS: settingsWith({
    launchAhead: 'none',
    deadlinesMs: { 'test-replacement': 20_000, 'snapshot-volume': 8_000 },
  }),
};

/** Deadline for the broken service to become healthy (ms), instead of the default of 15 minutes. */
const unhealthyDeadlineMs = 40_000;

/** Makes the service start and stay active, but never respond. */
const neverHealthy = `sudo sh -c '
  mkdir -p /run/systemd/system/consul.service.d
  printf "[Service]\\nType=exec\\nExecStart=\\nExecStart=/bin/sleep infinity\\n" > /run/systemd/system/consul.service.d/no.conf
  systemctl daemon-reload && systemctl cat consul.service'`;

const values: ReadonlyMap<string, string> = new Map([['kept/all', 'the while']]);

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(consulService, Math.floor(Math.random() * 1_000));
  const created = await lab.type([v1, 'create']);
  if (created.code !== 0) throw new Error(created.said);
  await using cluster = await lab.openForObservation();
  await clusterValues(consulService, cluster.reach).write(values);
}, 600_000);

afterAll(() => lab[Symbol.asyncDispose]());

/** Expects a halted run with this step and cause, and that all earlier instances still exist. */
async function expectHalted(
  { code, said }: CommandEnd,
  halt: ExpectedHalt,
  before: readonly string[],
): Promise<void> {
  expect(code, said).toBe(3);
  expectHalt({ said }, { subject: /^consul-\d$/, ...halt });
  expect(said).toMatch(/^next: .*npx (nx run |@moult\/)infra-v2[ :]/m);
  expect(await lab.instances()).toEqual(expect.arrayContaining([...before]));
  await using cluster = await lab.openForObservation();
  const { members } = await cluster.observationPorts.driver.look(['consul-1', 'consul-2', 'consul-3']);
  const healthy = members.filter(({ answer }) => answer.kind === 'answered' && answer.healthy);
  expect(healthy.length).toBeGreaterThanOrEqual(2);
}

/** Runs an action at the first matching output line. `done` waits for it. */
function atFirst(moment: RegExp, act: (line: string) => Promise<void>) {
  const seen: { done?: Promise<void> } = {};
  return {
    onLine: (line: string) => {
      if (seen.done === undefined && moment.test(line)) seen.done = act(line);
    },
    done: () => seen.done ?? Promise.reject(new Error(`${moment.source} was never seen`)),
  };
}

test('a replacement that refuses SSH halts the run before any node is down', async () => {
  const before = await lab.instances();
  // Block SSH to the new instance while it boots. Once it is running, it could pass its self-test before the block takes effect.
  const cut = atFirst(/launch .*i-\w+ .*pending/, async (line) => {
    const [instanceId = ''] = /i-\w+/.exec(line) ?? [];
    await lab.cloud.machineFaults.inject({
      kind: 'partition',
      name: 'no-way-in',
      and: [{ kind: 'operator' }],
      between: [{ kind: 'instance', instanceId }],
    });
  });
  const halted = await lab.type([v2, 'upgrade'], { env, onLine: cut.onLine });
  await cut.done();
  await expectHalted(halted, { step: 'test-replacement', cause: 'deadline-exceeded' }, before);
  expect(halted.said).toContain(' 20 s');
  expect(halted.said).not.toMatch(/take-down .*✓/);
  await lab.cloud.machineFaults.heal('no-way-in');
  const aborted = await lab.type([v2, 'abort', '--because', 'nobody gets in']);
  expectReasons(aborted, ['aborted']);
  await expect.poll(() => lab.instances(), { timeout: 30_000 }).toEqual(before);
}, 400_000);

test('a snapshot that is lost while its run is dead halts the run, and a rollback brings the node back', async () => {
  const before = await lab.instances();
  const moment: Moment = {
    when: 'written',
    fact: 'effect-done',
    step: 'snapshot-volume',
    signal: 'SIGKILL',
  };
  expect((await lab.type([v2, 'upgrade'], { env, endsAt: moment })).code).toBeNull();
  const { ec2, ec2Reads } = lab.clients;
  const taken = (): ReturnType<typeof listKeptSnapshots> =>
    listKeptSnapshots(ec2Reads, { environment: 'dev', cluster: 'consul' });
  // EC2 reads are eventually consistent.
  await expect.poll(taken, { timeout: 20_000 }).toHaveLength(1);
  for (const { id } of await taken()) await removeResource(ec2, { kind: 'snapshot', id });
  const halted = await lab.type([v2, 'upgrade'], { env });
  await expectHalted(
    halted,
    { step: 'snapshot-volume', cause: 'deadline-exceeded', gate: 'snapshot-taken' },
    before,
  );
  expect(halted.said).toMatch(new RegExp(`^ {2}safe: .*(${before.join('|')})`, 'm'));

  const back = await lab.type([v2, 'rollback']);
  expect(back.code, back.said).toBe(0);
  await lab.expectConverged();
}, 600_000);

test('a new instance whose service never responds halts the run, and the printed command restores the node', async () => {
  const [before, volumes] = [await lab.instancesByNode(), await lab.volumes()];
  const spoilt = atFirst(/test-replacement .*✓/, async () => {
    const [replacement = ''] = (await lab.instances()).filter((id) => !Object.values(before).includes(id));
    await using sshPool = lab.sshPool();
    expect(await runOn(sshPool, replacement, neverHealthy)).toContain('sleep infinity');
  });
  // Simulates an operator who uses Nx in a checkout, so that the hints are Nx commands too.
  const flags = {
    MOULT_NX: 'yes',
    MOULT_SETTINGS: settingsWith({ launchAhead: 'none', deadlinesMs: { prove: unhealthyDeadlineMs } }),
  };
  const halted = await lab.type([v2, 'upgrade'], { env: flags, onLine: spoilt.onLine });
  await spoilt.done();
  await expectHalted(halted, { step: 'prove', cause: 'deadline-exceeded' }, Object.values(before));
  expect(halted.said).toContain(' 40 s');

  const back = await lab.pasteNext(halted);
  expect(back.line).toBe('ENV=dev npx nx run infra-v2:rollback');
  expect(back.code, back.said).toBe(0);
  await lab.expectConverged();
  const changed = Object.entries(await lab.instancesByNode()).filter(([node, id]) => before[node] !== id);
  expect(changed).toHaveLength(1);
  expect(await lab.volumes()).toEqual(volumes);
  await using cluster = await lab.openForObservation();
  expect(await clusterValues(consulService, cluster.reach).missing(values)).toEqual([]);
}, 600_000);

test('an old instance that freezes before its take-down is stopped, and the run waits for that', async () => {
  const { data } = await lab.type([v2, 'plan', '--json'], { env });
  const { roll } = JSON.parse(data) as { roll: { moves: { from: string }[] } };
  const instanceId = roll.moves[0]?.from ?? '';
  const frozen = atFirst(/save-snapshot .*✓/, async () => {
    await lab.cloud.machineFaults.inject({ kind: 'pause', name: 'frozen', instanceId });
  });
  const before = lab.changes().length;
  const end = await lab.type([v2, 'upgrade'], { env, onLine: frozen.onLine });
  await frozen.done();
  expect(end.code, end.said).toBe(0);
  await lab.expectConverged();
  expect(lab.changes().slice(before)).toContain('StopInstances');
  await using cluster = await lab.openForObservation();
  expect(await clusterValues(consulService, cluster.reach).missing(values)).toEqual([]);
}, 600_000);

test('no member starts on a volume that is marked as another node’s, and the others keep serving', async () => {
  const before = await lab.instances();
  await using sshPool = lab.sshPool();
  const lie =
    'sudo sed -i s/^node=.*/node=stranger/ /var/lib/moult/data/identity; sudo cat /var/lib/moult/data/identity';
  for (const instance of before) expect(await runOn(sshPool, instance, lie)).toContain('node=stranger');
  const halted = await lab.type([v2, 'rollback'], { env });
  await expectHalted(halted, { step: 'mount-volume' }, before);
  expect(halted.said).toContain('stranger');
  expect(halted.said).not.toMatch(/start-service .*✓/);
}, 600_000);
