import { etcd } from '@moult/etcd-probe/service';
import { expect, test, vi } from 'vitest';
import { toFailure } from '../../commands/to-failure.js';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { answerSsm } from '../../testing/memory-parameters.js';
import { recordedSession } from '../../testing/recorded-session.js';
import { description, instances } from '../../testing/test-session.js';
import { requireProvisioning } from '../release/desired-deployment.js';
import { secretsOf } from '../session/cluster-session.js';
import { previewStack } from './preview-stack.js';
import { admitStep } from '../../testing/run-commands.js';

const fakes = vi.hoisted(() => ({ observeStack: vi.fn(), stackTarget: vi.fn() }));
vi.mock('./stack-target.js', () => fakes);

test.each([
  ['is reused if every member was healthy', { kind: 'answered', healthy: true }, true],
  ['is repeated if a running member did not answer', { kind: 'silent' }, false],
])('the observation that ran beside Terraform %s', async (_, answer, isReused) => {
  const seen = {
    cloud: { instances: [{ node: 'consul-1', state: 'running' }] },
    service: { members: [{ node: 'consul-1', answer }] },
  };
  fakes.observeStack.mockResolvedValue(seen);
  const { session } = fakeTerraform(recordedSession().session);
  await previewStack(admitStep(session), description);
  expect(fakes.stackTarget.mock.lastCall?.[1]).toMatchObject({ observed: isReused ? seen : null });
});

test.each([
  { lost: 'operator', remedy: 'A repair stores the missing secrets again' },
  { lost: 'client-ca', remedy: '/run/etcd/secrets' },
  { lost: 'all', remedy: 'All secrets below' },
])('a plan names the remedy for lost secrets, and stores nothing: $lost', async ({ lost, remedy }) => {
  fakes.observeStack.mockResolvedValue({
    cloud: { instances: [{ node: 'consul-1', state: 'running' }] },
    service: { members: [{ node: 'consul-1', answer: { kind: 'silent' } }] },
  });
  const parameters = new Map<string, { Value: string; LastModifiedDate: Date }>();
  const answers = {
    ...answerSsm(parameters, () => new Date()),
    DescribeInstancesCommand: { Reservations: [{ Instances: instances }] },
  };
  const recorded = fakeTerraform(recordedSession(answers).session).session;
  const provisioning = requireProvisioning({ service: etcd });
  const release = { ...recorded.release, service: { ...recorded.release.service, provisioning } };
  const session = { ...recorded, release };
  const secrets = secretsOf(session).nodes;
  await provisioning.ensureSecrets(secrets, description, Date.now());
  await (lost === 'all' ? secrets.deleteAll() : secrets.delete([lost]));
  const before = new Map(parameters);

  const failure = await previewStack(admitStep(session), description).then(() => null, toFailure);
  expect(failure?.reasons).toEqual(['secret-missing']);
  expect(failure?.message).toContain(remedy);
  expect(parameters).toEqual(before);
});
