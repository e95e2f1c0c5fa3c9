import { releaseSchema } from '@moult/rolling-upgrade';
import { expect, test } from 'vitest';
import { account, testSession, description } from '../../testing/test-session.js';
import { planRollout } from '../../rollout/plan-rollout.js';
import { readProvisioned } from './provisioned-cluster.js';
import { stackTarget } from './stack-target.js';
import { admitStep } from '../../testing/run-commands.js';

const minute = 60_000;
const { image } = releaseSchema.parse({
  cluster: 'consul',
  release: 'infra-v1',
  serviceVersion: '1.8.7',
  strategy: 'swap',
  image: { id: description.imageId, name: 'consul', version: 'v1', status: 'tested' },
  template: description.launchTemplate,
  nodes: [{ name: 'consul-1', zone: 'a', volume: 'vol-1', address: '10.7.0.16' }],
});

/** The cautions of a plan for a cluster whose machines are gone and whose data is there. */
async function cautions(expiration: () => Date): Promise<readonly string[]> {
  const Volumes = description.nodes.map(({ volumeId, zone }) => ({
    VolumeId: volumeId,
    AvailabilityZone: zone,
    Tags: [{ Key: 'moult:initialised', Value: 'yes' }],
  }));
  const { session } = testSession(account({ DescribeVolumesCommand: { Volumes } }, expiration));
  const target = stackTarget(admitStep(session), {
    description,
    image: { image, serviceVersion: '1.8.7' },
    strategy: 'swap',
  });
  const considered = await planRollout(target, {
    intent: 'create',
    last: (await readProvisioned(session)).last,
  });
  return considered.kind === 'planned' ? considered.plan.cautions : [considered.kind];
}

test('a plan warns of expiring credentials, but not of those that their provider refreshes', async () => {
  const end = new Date(Date.now() + 30 * minute);
  expect(await cautions(() => end)).toEqual([expect.stringContaining('The AWS credentials expire in')]);
  let renewed = end.getTime();
  expect(await cautions(() => new Date((renewed += minute)))).toEqual([]);
});
