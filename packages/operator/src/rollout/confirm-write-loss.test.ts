import { expect, test } from 'vitest';
import type { ManagedCluster } from './managed-cluster.js';
import { confirmWriteLoss, askOnce } from './confirm-write-loss.js';
import { startRun } from './run-rollout.js';

const back = { cautions: ['Writes are lost.'], conversion: { way: 'back', from: '17.2' } } as const;

// Safety rule: Terraform may have to let this machine in first, and then nobody could be asked before.
test('no run that gives up writes begins unless somebody agrees, whoever begins it', async () => {
  const wanted = { planned: { plan: back } } as unknown as Parameters<typeof startRun>[1];
  await expect(startRun({} as ManagedCluster, wanted)).rejects.toThrow('This was not confirmed');
  const refuses = { ...wanted, confirm: () => Promise.resolve(false) };
  await expect(startRun({} as ManagedCluster, refuses)).rejects.toThrow('This was not confirmed');
});

test('somebody is asked once, and only where writes are lost', async () => {
  const questions: string[] = [];
  const confirm = askOnce((question) => {
    questions.push(question);
    return Promise.resolve(true);
  });
  await confirmWriteLoss(back, confirm);
  await confirmWriteLoss(back, confirm);
  await confirmWriteLoss({ cautions: ['A disk is nearly full.'] }, confirm);
  expect(questions).toEqual(['Writes are lost. Go back?']);
});
