import { expect, test } from 'vitest';
import type { Rotation } from '@moult/service';
import { type ClusterSession, recordsOf } from '../session/cluster-session.js';
import { ensureSecrets } from '../stack/ensure-secrets.js';
import { readSecretsNote } from '../../state/secrets-note.js';
import { withClusterLease } from '../stack/with-cluster-lease.js';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import type { AwsAnswers } from '../../testing/aws-clients.js';
import { clusterTags, recordedSession } from '../../testing/recorded-session.js';
import { description, instances } from '../../testing/test-session.js';
import { applyStack, planStack } from './apply-stack.js';
import { restoreSharedSecret } from './restore-shared-secret.js';
import { writeSecrets } from '../../commands/renew-certificates/write-secrets.js';
import { requireProvisioning } from '../release/desired-deployment.js';
import { destroy, admitStep } from '../../testing/run-commands.js';

const keepData = { deleteData: false, confirm: () => Promise.resolve(true) };
const template = { LaunchTemplateId: 'lt-0a', Tags: clusterTags() };
const lastRun = { run: 'run-a', intent: 'upgrade', release: 'infra-v2', by: 'ada', since: '2026-01-01' };

function restoreGossipKey(session: ClusterSession): Promise<void> {
  const ask = () => Promise.resolve({ kind: 'told', value: 'b2xk' } as const);
  const sharedSecret = { name: 'gossip-key', byHand: '', ask };
  const provisioning = { ...requireProvisioning(session.release), sharedSecret };
  const service = { ...session.release.service, provisioning };
  return restoreSharedSecret(
    admitStep({ ...session, release: { ...session.release, service } }),
    description,
  );
}

async function rotateSecrets(session: ClusterSession): Promise<unknown> {
  const renewal = { next: () => null, write: () => Promise.resolve('changed') } as unknown as Rotation;
  return writeSecrets(admitStep(session), {
    renewal,
    note: await readSecretsNote(recordsOf(session)),
    direction: 'forward',
  });
}

test.each<[string, (session: ClusterSession) => Promise<unknown>, AwsAnswers]>([
  ['applyStack', (session) => applyStack(admitStep(session)), {}],
  ['planStack', (session) => planStack(admitStep(session)), {}],
  [
    'destroy',
    (session) => destroy(session, keepData),
    { DescribeLaunchTemplatesCommand: { LaunchTemplates: [template] } },
  ],
  ['destroy of a cluster without resources', (session) => destroy(session, keepData), {}],
  ['ensureSecrets', (session) => ensureSecrets(admitStep(session), description), {}],
  [
    'restoreSharedSecret',
    restoreGossipKey,
    { DescribeInstancesCommand: { Reservations: [{ Instances: instances }] } },
  ],
  ['writeSecrets', rotateSecrets, {}],
])('%s does nothing while another runner holds the lease', async (_, command, answers) => {
  const { store, writes, ...account } = recordedSession(answers);
  store.objects.set('moult/prod/consul/current.json', JSON.stringify(lastRun));
  const { session, commands } = fakeTerraform(account.session);
  await withClusterLease(admitStep({ ...session, holder: 'grace' }), async () => {
    const before = new Map(store.objects);
    await expect(command(session)).rejects.toMatchObject({ exitCode: 3 });
    expect([commands(), writes, store.objects]).toEqual([[], [], before]);
  });
});
