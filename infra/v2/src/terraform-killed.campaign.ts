import { consulService } from '@moult/cli';
import { expectReasons, Laboratory, phrases, scripts } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { isLockNoted, readLock } from './testing/read-lock.js';
import { runAndKillTerraform } from './testing/terraform-killed.js';

const { v1, v2 } = scripts.consul;

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(consulService, Math.floor(Math.random() * 1_000));
}, 600_000);

afterAll(() => lab[Symbol.asyncDispose]());

const isLocked = async (): Promise<boolean> => (await readLock(lab)).there !== null;

/** Whether the apply is half-way: subnets are created only after the VPC. */
const isHalfApplied = async (): Promise<boolean> =>
  (await isLockNoted(lab)) && ((await lab.census())['subnet'] ?? 0) > 0;

test('a killed Terraform leaves its lock, and the command explains what happens to it', async () => {
  const end = await runAndKillTerraform(lab, [v1, 'create'], {
    at: 'apply',
    who: 'terraform',
    isTime: isHalfApplied,
  });
  expectReasons(end, ['terraform-failed']);
  expect(end.said).toContain(phrases.lockRemains);
  expect(end.said).toContain('next: ENV=dev npx @moult/infra-v1 create');
  expect(end.code).toBe(1);
  expect(await isLocked()).toBe(true);
}, 300_000);

test('if it is killed with its runner, the next runner proves both locks to be stale', async () => {
  const end = await runAndKillTerraform(lab, [v1, 'create'], {
    at: 'apply',
    who: 'both',
    isTime: isLockNoted,
  });
  expect(end.said).toContain(phrases.staleLockRemoved);
  expect(end.code).toBeNull();
  expect(await isLocked()).toBe(true);
}, 300_000);

test('another run yields the same cluster, with no duplicate, leftover or lock', async () => {
  const end = await lab.type([v1, 'create']);
  expect(end.said).toContain(phrases.staleLockRemoved);
  expect(end.said).toContain(phrases.valueVerified);
  expect(end.code).toBe(0);
  expect(await isLocked()).toBe(false);
  expect(await lab.census()).toEqual({
    instance: 3,
    volume: 3,
    'root volume': 3,
    'launch-template': 1,
    'security-group': 1,
    subnet: 3,
    'route-table': 1,
    'internet-gateway': 1,
    vpc: 1,
  });
}, 400_000);

test('omitting flags the second time changes nothing, and impossible changes are refused before Terraform', async () => {
  const before = await lab.object('terraform/dev/consul');
  // Unset the volume size for this command, because the test setup otherwise passes it to every command.
  const forgotten = await lab.type([v1, 'create'], { env: { MOULT_DATA_VOLUME_GIB: '' } });
  expect(forgotten.said).toContain(phrases.noTerraformChanges);
  expect(forgotten.said).not.toContain('changes: ');
  for (const [variable, value, names] of [
    ['MOULT_NODES', '5', /\b3\b.*\b5\b/],
    ['MOULT_CIDR', '172.30.0.0/16', /172\.30\.0\.0\/16/],
  ] as const) {
    const end = await lab.type([v1, 'create'], { env: { [variable]: value } });
    expectReasons(end, ['setting-refused']);
    expect(end.said).toMatch(names);
    expect(end.said).not.toContain('terraform:');
    expect(end.code).toBe(4);
  }
  expect(await lab.object('terraform/dev/consul')).toBe(before);
}, 300_000);

/** Repeats the killed command, and expects it to take over the lock and replace every node. */
async function rolledAfter(command: 'upgrade' | 'rollback', before: readonly string[]): Promise<void> {
  // An upgrade that was killed during Terraform's apply has replaced no node.
  expect(await lab.instances()).toEqual(before);
  const end = await lab.type([v2, command]);
  expect(end.said).toContain(phrases.staleLockRemoved);
  expect(end.code, end.said).toBe(0);
  await lab.expectConverged();
  expect((await lab.instances()).filter((id) => before.includes(id))).toEqual([]);
}

test('a kill during an upgrade’s apply replaces no node, and the same command upgrades', async () => {
  const before = await lab.instances();
  const death = { at: 'apply', who: 'terraform', isTime: isLockNoted } as const;
  const killed = await runAndKillTerraform(lab, [v2, 'upgrade'], death);
  expectReasons(killed, ['terraform-failed']);
  expect(killed.said).toContain(phrases.lockRemains);
  expect(killed.said).toContain('next: ENV=dev npx @moult/infra-v2 upgrade');
  expect(killed.code).toBe(1);
  await rolledAfter('upgrade', before);
}, 600_000);

test('a kill of Terraform and its runner during a rollback’s apply replaces no node, and the same command rolls back', async () => {
  const before = await lab.instances();
  const death = { at: 'apply', who: 'both', isTime: isLockNoted } as const;
  expect((await runAndKillTerraform(lab, [v2, 'rollback'], death)).code).toBeNull();
  await rolledAfter('rollback', before);
}, 600_000);
