import { expect, test } from 'vitest';
import { openSsh } from '../provisioned/rollout/open-ssh.js';
import { recordsOf } from '../provisioned/session/cluster-session.js';
import { definedConsul } from '../testing/defined-consul.js';
import { resolved } from '../testing/definitions.js';
import { recordedSession, stateKey, terraformState } from '../testing/recorded-session.js';
import { description, instances } from '../testing/test-session.js';
import { releaseName, writeDeployment } from '../state/deployment-record.js';
import { decideChange } from '../commands/apply/provisioned-change.js';
import { readRunning } from './running.js';
import { loadRecordedSession } from './recorded-sessions.js';
import { admitStep } from '../testing/run-commands.js';

const deploy = (version: string) => ({
  definition: resolved(version, { name: 'consul', service: { name: 'consul', version, settings: {} } }),
  imageId: description.imageId,
});
const [previous, current] = [deploy('1.7.3'), deploy('1.8.7')];

test.each([
  [0, previous],
  [1, current],
  [3, current],
])(
  'without instances, a repair uses an upgrade only if it has reached data: %i volumes',
  async (reached, expected) => {
    const Volumes = description.nodes.map(({ volumeId: VolumeId }, at) => {
      const Value = `${VolumeId} ${releaseName(at < reached ? current : previous)} ${description.imageId} 1`;
      return {
        VolumeId,
        Size: 8,
        AvailabilityZone: 'us-east-1a',
        State: 'available',
        Tags: [{ Key: 'moult:last-use', Value }],
      };
    });
    const { session, store } = recordedSession({
      DescribeInstancesCommand: { Reservations: [] },
      DescribeVolumesCommand: { Volumes },
    });
    store.objects.set(stateKey, terraformState());
    await writeDeployment(recordsOf(session), { version: 1, current, previous, direction: 'forward' });
    const { release } = await loadRecordedSession(definedConsul(current.definition, '.'), session);
    expect(release.name).toBe(releaseName(expected));
    expect(decideChange(await readRunning(session), deploy('1.9.0')).from).toEqual(expected);
  },
);

test('after an aborted upgrade, SSH is opened with the definition that Terraform has applied', async () => {
  const { session, store } = recordedSession({
    DescribeInstancesCommand: { Reservations: [{ Instances: instances }] },
  });
  store.objects.set(stateKey, terraformState({ ...description, release: releaseName(current) }));
  await writeDeployment(recordsOf(session), { version: 1, current, previous, direction: 'forward' });
  const cluster = definedConsul(current.definition, '.');
  const loaded = await loadRecordedSession(
    { ...cluster, access: { ...cluster.access, operatorCidr: '10.7.0.2/32' } },
    session,
  );
  expect(loaded.release.name).toBe(releaseName(previous));
  const synthesise = ({ release, operatorCidr }: { release: string; operatorCidr: string }) => {
    throw new Error(`${release} for ${operatorCidr}`);
  };
  const recorded = (loaded.recorded ?? []).map((one) => ({ ...one, synthesise }));
  await expect(
    openSsh(admitStep({ ...loaded, release: { ...loaded.release, synthesise }, recorded })),
  ).rejects.toThrow(`${releaseName(current)} for 10.7.0.2/32`);
});
