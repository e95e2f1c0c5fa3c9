import { expect, test } from 'vitest';
import type { AdmittedCluster } from './managed-cluster.js';
import { confirmWriteLoss, askOnce } from './confirm-write-loss.js';
import { startRun } from './run-rollout.js';

const back = { cautions: ['Writes are lost.'], conversion: { way: 'back', from: '17.2' } } as const;

// Safety rule: `startRun` must ask for confirmation itself. The command normally asks when it prints the plan, but it has no plan to print
// if Terraform must first allow SSH access to the nodes.
test('a run that discards writes never begins without confirmation', async () => {
  const wanted = { planned: { plan: back } } as unknown as Parameters<typeof startRun>[1];
  await expect(startRun({} as AdmittedCluster, wanted)).rejects.toThrow('The confirmation was declined');
  const refuses = { ...wanted, confirm: () => Promise.resolve(false) };
  await expect(startRun({} as AdmittedCluster, refuses)).rejects.toThrow('The confirmation was declined');
});

test('confirmation is requested once, and only if writes are lost', async () => {
  const questions: string[] = [];
  const confirm = askOnce((question) => {
    questions.push(question);
    return Promise.resolve(true);
  });
  await confirmWriteLoss(back, confirm);
  await confirmWriteLoss(back, confirm);
  await confirmWriteLoss({ cautions: ['A disk is nearly full.'] }, confirm);
  expect(questions).toEqual(['Writes are lost. Roll back?']);
});
