import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { EC2Client } from '@aws-sdk/client-ec2';
import type { ServiceImages } from '@moult/image-builder';
import { expect, test } from 'vitest';
import { type PinnedImage, writeLockFile } from '../../definition/lock-file.js';
import { recipeDigest, type ResolvedCluster } from '../../definition/resolved.js';
import { definedConsul } from '../../testing/defined-consul.js';
import { folderWith, resolved } from '../../testing/definitions.js';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { recordedSession } from '../../testing/recorded-session.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { readGuestScripts } from './guest-scripts.js';
import { readPlanWarnings } from './plan-warnings.js';
import { readProvisionedChange } from './provisioned-change.js';

const images: ServiceImages = {
  defaultVersion: '3.6.1',
  testedVersions: ['3.4.23', '3.6.0'],
  series: { '3.4': { endOfLife: '2026-06-01' }, '3.6': { endOfLife: '2026-06-02' }, '3.7': {} },
  production: { instanceType: 'm7i.large', volumeGiB: 40, minMemoryGiB: 8, minVolumeGiB: 8 },
  problems: () => [],
  warnings: ({ settings }) => Object.keys(settings),
  image: ({ version, base, debian = version === '3.6.2' ? 13 : 12 }) => ({
    name: 'etcd',
    version,
    base: { name: base?.name ?? `debian-${String(debian)}-amd64-*`, owners: ['amazon'] },
    files: [{ from: 'archive', to: '/usr/lib/moult/archive' }],
    tests: [{ script: 'archive' }],
  }),
};

function define(version = '3.6.1', changes: Partial<ResolvedCluster> = {}): DefinedCluster {
  const imageFolder = folderWith({ archive: 'one' });
  return {
    ...definedConsul(resolved(version, { instanceType: 'm7i.large', ...changes }), imageFolder),
    images,
    imageFolder,
  };
}

async function pin(cluster: DefinedCluster, changes: Partial<PinnedImage>): Promise<DefinedCluster> {
  const pinned = { ...cluster.pinned, ...changes } as PinnedImage;
  const stored = { ...pinned, imageId: 'ami-00000001' };
  await writeLockFile(cluster.imageFolder, { orders: { [recipeDigest(cluster.definition)]: stored } });
  return { ...cluster, pinned };
}

async function warn(
  cluster: DefinedCluster,
  from?: ResolvedCluster,
  SizeInMiB: number | null = 8192,
): Promise<string> {
  const send = () =>
    SizeInMiB === null
      ? Promise.reject(new Error('denied'))
      : Promise.resolve({ InstanceTypes: [{ MemoryInfo: { SizeInMiB } }] });
  const ec2 = { send } as unknown as EC2Client;
  return (await readPlanWarnings(cluster, from, { ec2, now: new Date('2026-06-02T12:00Z') })).join('\n');
}

test('a series is named after its last day of support, or if it never ran', async () => {
  expect(await warn(define())).toBe('');
  expect(await warn(define('3.4.23'))).toContain('end of life on 2026-06-01');
  expect(await warn(define('3.7.0'))).toContain('has never run');
  expect(await warn(define('3.60.0'))).toContain('has never run');
});

test("the recipe's warnings are included", async () => {
  const service = { name: 'etcd', version: '3.6.1', settings: { risky: true } };
  expect(await warn(define('3.6.1', { service }))).toBe('risky');
});

test('only production is warned of a burstable or small node', async () => {
  const small = {
    ...define('3.6.1', { instanceType: 't3.small', volume: { sizeGiB: 4, type: 'gp3' } }),
    requireRehearsal: false,
  };
  expect(await warn(small, undefined, 2048)).toMatch(/is burstable[^]*is 2 GiB[^]*volume is 4 GiB/);
  expect(await warn({ ...small, environment: 'live', requireRehearsal: true })).toContain('is burstable');
  expect(await warn({ ...small, environment: 'products-test' })).toBe('');
  expect(await warn(define(), undefined, null)).toContain('could not be checked: denied');
});

test('a change of operating system is named, also if only the version was edited', async () => {
  const from = define().definition;
  expect(await warn(define('3.6.2'), from)).toContain('from Debian 12 to Debian 13');
  expect(await warn(define('3.6.2', { image: { ...from.image, debian: 12 } }), from)).toBe('');
  const own = define('3.6.1', { image: { ...from.image, base: { name: 'hardened-*' } } });
  expect(await warn(own, from)).toContain('from Debian 12 to hardened-*');
  const older = await pin(own, { base: 'hardened-1', guestScripts: await readGuestScripts(own) });
  expect(await warn(older, own.definition)).toBe('');
  expect(await warn(own, own.definition)).toContain('may change');
});

test('a pin with other or unrecorded guest scripts is named', async () => {
  const cluster = define();
  expect(await warn(await pin(cluster, {}))).toMatch(/an older Moult.*--refresh/);
  expect(await warn(await pin(cluster, { guestScripts: await readGuestScripts(cluster) }))).toBe('');
  writeFileSync(join(cluster.imageFolder, 'archive'), 'two');
  expect(await warn(cluster)).toContain('other guest scripts than this Moult (archive)');
});

const openSession = () => fakeTerraform({ ...recordedSession().session, account: '111111111111' }).session;

test('a key whose guest script the pinned image lacks is refused before any change', async () => {
  const cluster = define('3.6.1', { pointInTimeRecovery: { retentionDays: 1, baseBackupHours: 1 } });
  for (const older of [{}, { guestScripts: { '/usr/lib/moult/other': 'a' } }])
    await expect(readProvisionedChange(await pin(cluster, older), openSession())).rejects.toMatchObject({
      reasons: ['image-incompatible'],
      next: expect.stringMatching(/build .*--refresh/) as string,
    });
  const current = await pin(cluster, { guestScripts: await readGuestScripts(cluster) });
  await expect(readProvisionedChange(current, openSession())).resolves.toHaveProperty('apply');
});

test('plan begins with the warnings', async () => {
  // The first printed line ends the plan, because there are no nodes to observe.
  const say = (line: string): never => {
    throw new Error(line);
  };
  const change = await readProvisionedChange(define('3.60.0'), { ...openSession(), say });
  await expect(change.plan()).rejects.toThrow(/! .*has never run/);
});
