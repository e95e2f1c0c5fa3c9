import { expect, test } from 'vitest';
import { clusterTags, recordedSession } from '../../testing/recorded-session.js';
import { expiredEnvironments, sweep } from './run.js';

const now = new Date('2026-01-02T00:00:00Z');
const buildResource = (environment: string, expires?: string) => ({ environment, expires });

test('an environment whose latest expiry has passed is swept', () => {
  const resources = [
    buildResource('test-1', '2026-01-01T00:00:00Z'),
    buildResource('test-1', '2026-01-01T06:00:00.000Z'),
  ];
  expect(expiredEnvironments(resources, now)).toEqual([
    { environment: 'test-1', expires: '2026-01-01T06:00:00.000Z', count: 2 },
  ]);
});

test.each([
  [
    'one of its resources has not expired',
    [buildResource('e', '2026-01-01T00:00:00Z'), buildResource('e', '2026-01-03T00:00:00Z')],
  ],
  [
    'one of its resources has no expiry time',
    [buildResource('e', '2026-01-01T00:00:00Z'), buildResource('e')],
  ],
  ['its expiry time cannot be parsed', [buildResource('e', 'soon')]],
])('an environment stays when %s', (_, resources) => {
  expect(expiredEnvironments(resources, now)).toEqual([]);
});

/** Sweeps an account with one data volume in each of three environments, and returns the write requests. */
async function sweepVolumes({ dryRun }: { readonly dryRun: boolean }) {
  const volume = (environment: string, tags: Record<string, string> = {}) => ({
    VolumeId: `vol-${environment}`,
    Tags: clusterTags({ environment, node: 'consul-1', ...tags }),
  });
  const Volumes = [
    volume('prod'),
    volume('expired', { expires: '2026-01-01T00:00:00Z' }),
    volume('current', { expires: '2026-01-03T00:00:00Z' }),
  ];
  const { session, writes } = recordedSession({ DescribeVolumesCommand: { Volumes } });
  await sweep({ ...session, signal: session.interrupts.first, now, dryRun });
  return writes;
}

test('a sweep deletes the volumes of expired environments only', async () => {
  expect(await sweepVolumes({ dryRun: false })).toEqual([
    { name: 'DeleteVolume', input: { VolumeId: 'vol-expired' } },
  ]);
});

test('a dry run of a sweep deletes nothing', async () => {
  expect(await sweepVolumes({ dryRun: true })).toEqual([]);
});
