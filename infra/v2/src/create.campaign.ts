import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { consulService } from '@moult/cli';
import {
  expectReasons,
  killsAround,
  Laboratory,
  type Moment,
  phrases,
  scripts,
  type CommandEnd,
} from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { isLockNoted, readLock } from './testing/read-lock.js';
import { launchOutsider } from './testing/outsider.js';
import { dialling, runOn } from './testing/shells.js';
import { runAndKillTerraform } from './testing/terraform-killed.js';

const { v1 } = scripts.consul;

/** The expected resources of a three-node cluster and its network. */
const whole = {
  instance: 3,
  volume: 3,
  'root volume': 3,
  'launch-template': 1,
  'security-group': 1,
  subnet: 3,
  'route-table': 1,
  'internet-gateway': 1,
  vpc: 1,
};

const values: ReadonlyMap<string, string> = new Map(
  Array.from({ length: 50 }, (_, at) => [`kept/${String(at)}`, `value ${String(at)}`]),
);

/** One kill point in each phase of a creation, in order, given as an output line or a journal write. */
const phases: readonly (RegExp | Moment)[] = [
  // Kill Moult while Terraform runs, but leave Terraform alive. A separate test kills both.
  new RegExp(`^terraform: \\d+ ${phrases.terraformAdds}`),
  new RegExp(phrases.terraformProgress),
  ...killsAround('launch'),
  ...['move-address', 'attach-volume'].flatMap((step) => killsAround(step)),
  // Mark these two steps as `wait` (they may change nothing), because an instance may mount its volume and start the service before Moult
  // tells it to.
  ...['mount-volume', 'start-service'].flatMap((step) => killsAround(step, 'wait')),
  { when: 'not-yet-written', fact: 'step-passed', step: 'prove', signal: 'SIGKILL' },
  // Kill `create` when the cluster is healthy, but its instances are still allowed to bootstrap a new cluster and the final check has not
  // run.
  { when: 'written', fact: 'step-passed', step: 'restore-guard', signal: 'SIGKILL' },
  new RegExp(phrases.valueVerified),
];

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(consulService, Math.floor(Math.random() * 1_000));
}, 600_000);

afterAll(() => lab[Symbol.asyncDispose]());

/** Runs `create`, and kills it in a phase. */
async function killedIn(phase: RegExp | Moment): Promise<void> {
  const end = await lab.type(
    [v1, 'create'],
    phase instanceof RegExp ? { killedAt: phase } : { endsAt: phase },
  );
  const where = phase instanceof RegExp ? phase.source : `${phase.fact} of ${phase.step}`;
  process.stdout.write(`${where}: ${end.code === null ? 'killed' : `ended with ${String(end.code)}`}\n`);
  expect(end.code, `${where}: ${end.said}`).toBeNull();
}

/** Runs `create`, and kills it together with its Terraform. */
async function killedWithTerraform(
  at: 'init' | 'plan',
  isTime?: (lab: Laboratory) => Promise<boolean>,
): Promise<CommandEnd> {
  const death = { at, who: 'both', ...(isTime === undefined ? {} : { isTime }) } as const;
  const end = await runAndKillTerraform(lab, [v1, 'create'], death);
  expect(end.code, `${at}: ${end.said}`).toBeNull();
  return end;
}

// Safety rule: a killed command may leave a Terraform state lock. The next command must preserve the record that proves the lock stale,
// even if it is killed too.
test('after kills with Terraform in plan, init and plan again, the next command proves each lock to be stale', async () => {
  await killedWithTerraform('plan', isLockNoted);
  const first = await readLock(lab);
  expect(first.there).not.toBeNull();
  // Delete Terraform's working directory, so that the next command runs `terraform init` again.
  await rm(join(lab.folder, 'home/dev/consul/terraform'), { recursive: true });
  await killedWithTerraform('init');
  expect(await readLock(lab)).toEqual(first);
  const third = await killedWithTerraform('plan', async () => {
    const { there } = await readLock(lab);
    return there !== first.there && (await isLockNoted(lab));
  });
  expect(third.said).toContain(phrases.staleLockRemoved);
  expect((await readLock(lab)).there).not.toBeNull();
}, 300_000);

test('a creation killed once in every phase yields the same cluster, with no duplicate or leftover', async () => {
  for (const phase of phases) await killedIn(phase);
  const last = await lab.type([v1, 'create']);
  expect(last.said).toContain(phrases.valueVerified);
  expect(last.code, last.said).toBe(0);
  // Poll, because EC2 keeps listing terminated instances of an earlier run for a while.
  await expect.poll(() => lab.census(), { timeout: 20_000 }).toEqual(whole);
  const plan = await lab.type([v1, 'plan']);

  expect(plan.code, plan.said).toBe(0);
}, 1_800_000);

test('a concurrent create is told who holds the cluster, and changes nothing', async () => {
  let second: Promise<Awaited<ReturnType<Laboratory['type']>>> | undefined;
  const first = await lab.type([v1, 'create'], {
    onLine: (line) => {
      if (line.startsWith('terraform: ')) second ??= lab.type([v1, 'create']);
    },
  });
  expect(first.code, first.said).toBe(0);
  // On a busy host the first `create` may finish before the second one starts. The second then has nothing to do.
  const { code, said } = (await second) ?? { code: null, said: 'it was never typed' };
  if (code === 0) expect(said).toContain(phrases.nothingToDo);
  else {
    expectReasons({ said }, ['busy']);
    expect(said).toMatch(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC.* \d\d:\d\d:\d\d UTC/);
    expect(said).toMatch(/^next: ENV=dev npx @moult\/infra-v1 create/m);
  }
  expect(await lab.census()).toEqual(whole);
}, 300_000);

test('an instance accepts connections only from members and the operator, and its metadata requires a token', async () => {
  const description = await lab.describe();
  const [first, second] = description.nodes;
  await using outsider = await launchOutsider(lab, description);
  await using sshPool = lab.sshPool();
  const member = await lab.instanceOf(first?.name ?? '');
  const other = second?.serviceAddress ?? '';
  const targets = [22, 8300, 8301, 8500].map((port) => `${other}:${String(port)}`);
  const said = async (instance: string): Promise<readonly string[]> =>
    (await runOn(sshPool, instance, dialling(targets))).split('\n');
  expect(await said(outsider.instance)).toEqual(targets.map((target) => `${target} closed`));
  // Positive control: a member's instance does reach its peers, but only on Consul's RPC and gossip ports.
  expect(await said(member)).toEqual([
    `${other}:22 closed`,
    `${other}:8300 open`,
    `${other}:8301 open`,
    `${other}:8500 closed`,
  ]);

  const imds = 'http://169.254.169.254/latest';
  const status = "curl -s -m 5 -o /dev/null -w '%{http_code}'";
  const token = `$(curl -s -m 5 -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' ${imds}/api/token)`;
  const script = `${status} ${imds}/meta-data/; echo; ${status} -H "X-aws-ec2-metadata-token: ${token}" ${imds}/meta-data/`;
  expect(await runOn(sshPool, member, script)).toBe('401\n200');
}, 120_000);

test('a cluster destroyed without its data returns with the same addresses, volumes and data', async () => {
  {
    await using cluster = await lab.openForObservation();
    await clusterValues(consulService, cluster.reach).write(values);
  }
  const volumes = await lab.volumes();
  const { cidr } = await lab.describe();
  const destroyed = await lab.type([v1, 'destroy', '--yes']);
  expect(destroyed.code, destroyed.said).toBe(0);
  const created = await lab.type([v1, 'create', '--json']);
  for (const [node, id] of Object.entries(volumes)) {
    expect(created.said).toMatch(new RegExp(`^${id} .*${node}`, 'm'));
  }
  expect(created.said).toContain(cidr);
  expect(created.code, created.said).toBe(0);
  // Terraform must run only twice, for plan and apply, because each run takes seconds. Its working directory is already initialized.
  expect(JSON.parse(created.data)).toMatchObject({ took: { terraformCalls: 2 } });
  expect(await lab.volumes()).toEqual(volumes);
  expect((await lab.describe()).cidr).toBe(cidr);
  await using cluster = await lab.openForObservation();
  const members = clusterValues(consulService, cluster.reach);
  expect(await members.missing(values)).toEqual([]);
  // Negative control: a key that was never written is missing on every member.
  expect(await members.missing(new Map([['kept/no', 'x']]))).toHaveLength(3);
}, 600_000);
