import { expect, test, vi } from 'vitest';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { recordedSession } from '../../testing/recorded-session.js';
import { description } from '../../testing/test-session.js';
import { previewStack } from './preview-stack.js';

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
  await previewStack(session, description);
  expect(fakes.stackTarget.mock.lastCall?.[1]).toMatchObject({ observed: isReused ? seen : null });
});
