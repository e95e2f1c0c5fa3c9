import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { DeleteObjectCommand, PutBucketVersioningCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { listInstanceRoles } from '@moult/aws/internal';
import { consulService } from '@moult/cli';
import {
  expectReason,
  expectReasons,
  Laboratory,
  phrases,
  scripts,
  settingsWith,
  type CommandEnd,
} from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { killTerraform } from './testing/processes.js';

const { v1 } = scripts.consul;

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(consulService, Math.floor(Math.random() * 1_000));
}, 600_000);

afterAll(() => lab[Symbol.asyncDispose]());

/** The names of all EC2 resources, roles and S3 objects of an environment. */
async function everythingOf(environment: string): Promise<readonly string[]> {
  const roles = await listInstanceRoles(lab.clients.iam);
  return [
    ...Object.entries(await lab.census(environment)).map(([kind, count]) => `${String(count)} ${kind}`),
    ...roles.filter((one) => one.environment === environment).map(({ name }) => `role ${name}`),
    ...(await lab.objectNames()).filter((name) => name.includes(`/${environment}/`)),
  ];
}

/** Expects that an environment has no resources left. It polls, because EC2 lists deleted resources for a while. */
async function expectNothingOf(environment: string): Promise<void> {
  await expect.poll(() => everythingOf(environment), { timeout: 20_000, interval: 1_000 }).toEqual([]);
}

/** The name of the throwaway environment in a command's output. */
function environmentIn({ said }: CommandEnd): string {
  return /\b(test-[0-9a-f]{8})\b/.exec(said)?.[1] ?? said;
}

/** Runs `test-create`, and sends Ctrl-C at the first matching line. */
function interruptedAt(moment: RegExp): Promise<CommandEnd> {
  let isSent = false;
  return lab.type([v1, 'test-create'], {
    onLine: (line, child) => {
      if (isSent || !moment.test(line)) return;
      isSent = true;
      child.kill('SIGINT');
    },
  });
}

test.each([
  ['Terraform works', new RegExp(phrases.terraformProgress), phrases.waitsForTerraform],
  ['the machines start', /launch .*✓/, phrases.stopRequested],
])(
  'a test-create that is interrupted while %s leaves nothing',
  async (_, moment, says) => {
    const end = await interruptedAt(moment);
    expect(end.said).toContain(says);
    expect(end.said).toContain(`${phrases.noLeftovers} ${environmentIn(end)}`);
    expect(end.code, end.said).toBe(130);
    await expectNothingOf(environmentIn(end));
  },
  400_000,
);

test('a test-create that fails keeps everything when it is told to, and the command that it prints removes it', async () => {
  // A deadline of 1 ms makes the step `prove` fail, which waits for the member to be healthy.
  const env = { MOULT_SETTINGS: settingsWith({ deadlinesMs: { prove: 1 } }) };
  const end = await lab.type([v1, 'test-create', '--keep-on-failure'], { env });
  expectReason(end, 'halted');
  expect(end.code, end.said).toBe(3);
  const environment = environmentIn(end);
  expect(await lab.census(environment)).toMatchObject({ instance: 3, vpc: 1, 'key-pair': 1 });

  const [, command = ''] = new RegExp(`${phrases.removalCommand} (.+)$`, 'm').exec(end.said) ?? [];
  const [, where, ...args] = /^ENV=(\S+) npx @moult\/infra-v1 (.+)$/.exec(command) ?? [];
  expect(where, command).toBe(environment);
  const [name = '', ...flags] = args.join(' ').split(' ');
  const gone = await lab.type([v1, name, ...flags], { environment });

  expect(gone.code, gone.said).toBe(0);
  expect((await lab.census(environment))['key-pair']).toBeUndefined();
  await expect.poll(() => lab.census(environment), { timeout: 20_000 }).toEqual({});
}, 400_000);

test('a partly created cluster can be destroyed and created again', async () => {
  const killed = await lab.type([v1, 'create'], {
    onLine: (line, child) => {
      if (!line.includes(phrases.terraformProgress)) return;
      child.kill('SIGSTOP');
      killTerraform(child.pid);
      child.kill('SIGKILL');
    },
  });
  expect(killed.code).toBeNull();
  expect((await lab.census()).vpc).toBe(1);
  const end = await lab.type([v1, 'destroy', '--yes', '--delete-data']);

  expect(end.code, end.said).toBe(0);
  await expect.poll(() => lab.census(), { timeout: 20_000 }).toEqual({});
  const created = await lab.type([v1, 'create']);
  expect(created.code, created.said).toBe(0);
}, 600_000);

test('a sweep removes only the expired leftovers of a killed run', async () => {
  const dev = await everythingOf('dev');
  const living = await lab.type([v1, 'test-create'], { killedAt: /launch .*✓/ });
  expect(living.code).toBeNull();
  const until = new Date(Date.now() + 45_000).toISOString();
  const over = { environment: 'over', env: { MOULT_EXPIRES: until } };
  const killed = await lab.type([v1, 'create'], { ...over, killedAt: /launch .*✓/ });
  expect(killed.code).toBeNull();
  const kept = await everythingOf(environmentIn(living));
  expect(kept.join()).toMatch(/instance.*role.*terraform/);
  expect((await everythingOf('over')).join()).toMatch(/instance.*role.*terraform/);

  await sleep(Math.max(0, Date.parse(until) - Date.now()) + 1_000);
  const dry = await lab.type([v1, 'sweep', '--dry-run', '--json']);
  expect(JSON.parse(dry.data)).toMatchObject([{ environment: 'over' }]);
  expect((await everythingOf('over')).join()).toMatch(/instance.*role.*terraform/);
  const swept = await lab.type([v1, 'sweep', '--json']);
  expect(swept.code, swept.said).toBe(0);
  expect((JSON.parse(swept.data) as { environment: string }[]).map((one) => one.environment)).toEqual([
    'over',
  ]);
  await expectNothingOf('over');
  expect(await everythingOf(environmentIn(living))).toEqual(kept);
  expect(await everythingOf('dev')).toEqual(dev);
}, 600_000);

/** Repeats a command until the earlier runner's lease and its margin have expired. */
async function afterLeaseExpires(args: Parameters<Laboratory['type']>[0]): Promise<CommandEnd> {
  const until = Date.now() + 120_000;
  for (;;) {
    const end = await lab.type(args);
    if (!end.reasons.includes('busy') || Date.now() > until) return end;
    await sleep(3_000);
  }
}

/**
 * Rewrites the record of which process runs Terraform to name another host. For a process on this host, Moult could check directly that it
 * is alive.
 */
async function moveElsewhere(): Promise<void> {
  const at = { Bucket: lab.bucket, Key: 'moult/dev/consul/terraform.json' };
  const note = (await lab.object(at.Key)).replaceAll(hostname(), 'elsewhere');
  expect(note).toContain('elsewhere');
  await lab.clients.s3.send(new PutObjectCommand({ ...at, Body: note }));
}

test('a frozen destroy that wakes up removes nothing of a cluster created meanwhile', async () => {
  const created = await lab.type([v1, 'create']);
  expect(created.code, created.said).toBe(0);
  let frozen: Promise<CommandEnd> | undefined;
  const pid = await new Promise<number>((done, never) => {
    frozen = lab.type([v1, 'destroy', '--yes'], {
      onLine: (line, child) => {
        if (!new RegExp(`^consul-\\d: .* ${phrases.instanceTerminated}`).test(line)) return;
        child.kill('SIGSTOP');
        done(child.pid);
      },
    });
    void frozen.then(({ said }) => never(new Error(`It ended and was never frozen: ${said}`)));
  });
  await moveElsewhere();
  const again = await afterLeaseExpires([v1, 'create']);
  expect(again.code, again.said).toBe(0);
  const instances = await lab.instances();
  expect(instances).toHaveLength(3);

  const [before, calls] = [await everythingOf('dev'), lab.changes()];
  process.kill(pid, 'SIGCONT');
  const { code, said = '' } = (await frozen) ?? {};
  expectReasons({ said }, ['overtaken']);
  expect(said).toContain('\nnext: ENV=dev npx @moult/infra-v1 status');
  expect(code, said).toBe(3);
  expect(await lab.instances()).toEqual(instances);
  expect(await everythingOf('dev')).toEqual(before);
  expect(lab.changes()).toEqual(calls);
}, 600_000);

test('a lost state is refused while instances run, and can be restored from the bucket’s versions', async () => {
  const created = await lab.type([v1, 'create']);
  expect(created.code, created.said).toBe(0);
  const { s3 } = lab.clients;
  const [Bucket, Key] = [lab.bucket, 'terraform/dev/consul'];
  // Enable versioning as `setup` does. A local cloud's bucket starts without it.
  const VersioningConfiguration = { Status: 'Enabled' } as const;
  await s3.send(new PutBucketVersioningCommand({ Bucket, VersioningConfiguration }));
  const [instances, calls] = [await lab.instances(), lab.changes()];
  const { VersionId } = await s3.send(new DeleteObjectCommand({ Bucket, Key }));
  const lost = await lab.type([v1, 'create']);
  expectReasons(lost, ['stack-lost']);
  expect(lost.said).toContain(`s3://${Bucket}/${Key}`);
  expect(lost.code, lost.said).toBe(4);
  expect(lab.changes()).toEqual(calls);
  // Deleting the delete marker restores the previous version.
  await s3.send(new DeleteObjectCommand({ Bucket, Key, VersionId }));
  const plan = await lab.type([v1, 'plan']);

  expect(plan.code, plan.said).toBe(0);
  expect(await lab.instances()).toEqual(instances);
}, 400_000);
