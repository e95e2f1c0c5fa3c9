import { expect, test, vi } from 'vitest';
import { recordedSession, stateKey } from '../../testing/recorded-session.js';
import * as stacks from './apply-stack.js';
import { createStackDeployment } from './stack-target.js';
import { description } from '../../testing/test-session.js';
import { admitStep } from '../../testing/run-commands.js';

const role = { action: 'update', address: 'aws_iam_role_policy.role' };

async function recheck(policy: string, changes: readonly object[]) {
  const { session, store } = recordedSession();
  const resources = [
    { mode: 'managed', type: 'aws_iam_role_policy', name: 'role', instances: [{ attributes: { policy } }] },
  ];
  store.objects.set(stateKey, JSON.stringify({ version: 4, outputs: {}, resources }));
  using _plan = vi
    .spyOn(stacks, 'planStack')
    .mockResolvedValue({ existing: description, changes, partlyCreated: [] } as never);
  const said: string[] = [];
  const deployment = createStackDeployment(admitStep({ ...session, say: (line) => void said.push(line) }), {
    description,
  });
  return { pending: (await deployment.recheck({ intent: 'upgrade', moves: [] } as never)).pending, said };
}

test('a run that an older Moult has begun converges without the denial in the role, and names it', async () => {
  expect(await recheck('"ReadOwnSecrets"', [role])).toEqual({
    pending: null,
    said: [expect.stringContaining("nodes' IAM role")],
  });
});

test('any other change stays pending', async () => {
  expect((await recheck('"DenyOtherParameters"', [role])).pending).toHaveLength(1);
  expect(
    (await recheck('"ReadOwnSecrets"', [role, { ...role, address: 'aws_subnet.a' }])).pending,
  ).toHaveLength(2);
});
