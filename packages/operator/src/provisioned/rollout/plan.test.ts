import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { planCluster } from '../../rollout/plan.js';
import { account, instances, testSession } from '../../testing/test-session.js';
import { readProvisioned } from './provisioned-cluster.js';

// Safety rule: an SSH session that is opened after the command has closed its pool keeps the process from exiting.
test('members are queried while Terraform plans, and a refused plan waits for both', async () => {
  const { session, specs } = testSession(
    account({ DescribeInstancesCommand: { Reservations: [{ Instances: instances }] } }),
  );
  const steps: string[] = [];
  const login = async (): Promise<never> => {
    steps.push(`asked, with ${String(specs.length)} configurations written`);
    while (specs.length === 0) await sleep(5);
    await sleep(50);
    steps.push('answered');
    throw new Error('nobody gets in');
  };
  const planned = readProvisioned({ ...session, login }).then(planCluster);
  await expect(planned).rejects.toThrow('Terraform is not started here');
  expect(steps).toEqual(['asked, with 0 configurations written', 'answered']);
});
