import { join } from 'node:path';
import { bake, startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { loadDefinition } from '@moult/image-builder';
import { findMarked, type LoadedDefinition, type RefusalKind } from '@moult/image-builder/internal';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { expectNothingLeft } from './testing/expect-nothing-left.js';
import { killPoints } from './testing/killed-build.js';
import { inventory } from './testing/nothing-left.js';
import { picked, seed } from './testing/seed.js';

const folder = join(import.meta.dirname, 'testing/light');
let testbed: Testbed;
let light: LoadedDefinition;
let before: Record<string, string[]>;

beforeAll(async () => {
  testbed = await startTestbed();
  light = await loadDefinition(folder);
});
afterAll(() => testbed[Symbol.asyncDispose]());

beforeEach(async () => {
  before = await inventory(testbed.ec2);
});
/** No test may leave resources behind. A test that publishes an image removes it itself. */
afterEach(async () => {
  await testbed.cloud.idle();
  await expect.poll(() => findMarked(testbed.ec2), { timeout: 2000, interval: 100 }).toEqual([]);
});

/** Polls, because Describe calls are eventually consistent. Two seconds is eight times the simulated lag. */
const nothingNew = async (): Promise<void> => {
  await testbed.cloud.idle();
  await expect.poll(() => inventory(testbed.ec2), { timeout: 2000, interval: 100 }).toEqual(before);
};

/** Expects that the build is refused with this code, by a message that contains the given data. */
async function expectRefused(building: Promise<unknown>, kind: RefusalKind, data: RegExp): Promise<void> {
  await expect(building).rejects.toMatchObject({ kind });
  await expect(building).rejects.toThrow(data);
}

const withScript = (text: string): LoadedDefinition => ({
  ...light,
  contents: new Map([...light.contents, ['provision.sh', Buffer.from(text)]]),
});

test('a failing script stops the build with its last output and the path of the log', async () => {
  const building = bake(testbed, withScript('echo "no such package"; exit 7'), { mode: 'force' });
  await expectRefused(
    building,
    'provisioning',
    /light v1: provision\[0\]: provision\.sh .* 7\b.*no such package.*light-v1.*\.log/,
  );
  await nothingNew();
});

test('a script that hangs is killed at its deadline', async () => {
  const loaded = withScript('echo waiting; sleep 600');
  const provision = [{ script: 'provision.sh', deadlineSeconds: 1 }];
  const hanging = { ...loaded, definition: { ...loaded.definition, provision } };
  await expectRefused(
    bake(testbed, hanging, { mode: 'force' }),
    'provisioning',
    /light v1: provision\[0\]: provision\.sh .* 1 s\b.*waiting/,
  );
  await nothingNew();
});

test('a file whose owner does not exist in the base image is refused before any file is installed', async () => {
  const files = [{ from: 'provision.sh', to: '/opt/x', mode: 0o644, owner: 'etcd:etcd' }];
  const building = bake(testbed, { ...light, definition: { ...light.definition, files } }, { mode: 'force' });
  await expectRefused(building, 'provisioning', /light v1: files\[0\]\.owner: .*\betcd\b/);
  await nothingNew();
});

test('an unknown base image is refused, and nothing is created', async () => {
  const base = { name: 'debian-99-*', owners: ['amazon'] };
  const building = bake(testbed, { ...light, definition: { ...light.definition, base } });
  await expectRefused(building, 'base', /light v1: base\.name: .*amazon.*debian-99-\*/);
  await nothingNew();
});

test('an image that fails its tests is removed and not published', async () => {
  const contents = new Map([...light.contents, ['test.sh', Buffer.from('echo "opt is empty"; exit 1')]]);
  await expectRefused(bake(testbed, { ...light, contents }), 'image-test', /"test".*opt is empty.*\.log/);
  await nothingNew();
});

test('SSH access for a network instead of one address is refused', async () => {
  await expectRefused(
    bake(testbed, light, { mode: 'force', admit: '0.0.0.0/0' }),
    'launch',
    /--admit 0\.0\.0\.0\/0/,
  );
});

test('the next build removes resources kept after a failure, and in test mode leaves none itself', async () => {
  const failing = bake(testbed, withScript('exit 1'), {
    mode: 'force',
    keepOnFailure: true,
    // Tag the build's resources as belonging to a builder process that no longer runs.
    owner: { host: 'gone', machine: 'scrapped', boot: 'earlier', pid: 1, started: '1' },
    now: () => new Date(Date.now() - 24 * 60 * 60 * 1000),
  });
  await expectRefused(failing, 'provisioning', /provision\.sh .* 1\b/);
  expect((await findMarked(testbed.ec2)).map(({ kind }) => kind)).toContain('instance');
  const result = await bake(testbed, light, { mode: 'test' });
  expect(result).toMatchObject({ outcome: 'tested', tests: ['residue', 'host-keys', 'test'] });
  await nothingNew();
});

test('a build’s security group allows only port 22 from the builder’s address', () => {
  const rules = testbed.cloud
    .calls({ action: 'AuthorizeSecurityGroupIngress' })
    .map(({ parameters }) => parameters)
    // Ignore the test setup's own security group, which allows all traffic between members.
    .filter(({ GroupId }) => GroupId !== testbed.groupId);
  expect(rules.length).toBeGreaterThan(1);
  // The host's address as the instances of the VPC see it.
  const cidr = `${testbed.prefix}.0.1/32`;
  for (const { GroupId, ...rule } of rules) {
    expect(GroupId).toMatch(/^sg-/);
    expect(rule).toEqual({
      'IpPermissions.1.IpProtocol': 'tcp',
      'IpPermissions.1.IpRanges.1.CidrIp': cidr,
      'IpPermissions.1.FromPort': '22',
      'IpPermissions.1.ToPort': '22',
    });
  }
});

test('no call ever opened a port to the world, and every launch asked for IMDSv2 with one hop and an encrypted root', () => {
  const opened = testbed.cloud.calls({ action: 'AuthorizeSecurityGroupIngress' });
  expect(opened.length).toBeGreaterThan(1);
  expect(JSON.stringify(opened)).not.toMatch(/0\.0\.0\.0\/0|::\/0/);
  const launches = testbed.cloud.calls({ action: 'RunInstances' }).map((call) => JSON.stringify(call));
  expect(launches.length).toBeGreaterThan(1);
  for (const launch of launches) {
    expect(launch).toMatch(/HttpTokens"?:"?required/);
    expect(launch).toMatch(/HttpPutResponseHopLimit"?:"?1/);
    expect(launch).toMatch(/Encrypted"?:"?true/);
  }
});

/** The timeout for two builds and a kill (ms). They take half a minute on an idle host. */
const killAndBuildMs = 300_000;

test.each(picked(killPoints))(
  `after a kill at "$name" (seed ${String(seed)}), the next build removes all leftover resources`,
  (at) => expectNothingLeft(testbed, folder, at),
  killAndBuildMs,
);
