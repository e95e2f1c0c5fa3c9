import { diagnose } from '@moult/rolling-upgrade';
import { breakNode, Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { adviseWithoutRepair } from './lost-quorum.js';

async function observeAlarm(failure: 'frozen' | 'volume-deleted') {
  const scenario = new Scenario({ seed: 1, nodes: 3, strategy: 'swap' });
  breakNode(scenario, 'kv-1', failure);
  // Cloud reads are eventually consistent.
  scenario.world.time.pass(60_000);
  const plain = await scenario.observe();
  const unsafe = [{ node: 'kv-2', setting: 'alarm', value: 'NOSPACE', because: 'full' }];
  const members = plain.service.members.map((one) =>
    one.answer.kind === 'answered' ? { ...one, answer: { ...one.answer, healthy: false } } : one,
  );
  const seen = { ...plain, service: { ...plain.service, members, unsafe } };
  return { seen, diagnosis: diagnose(scenario.release('1'), seen) };
}

test('an alarm does not hide the decision about an instance that hangs', async () => {
  expect((await observeAlarm('frozen')).diagnosis.next).toMatchObject({ kind: 'stop' });
});

test('an alarm that blocks a rebuild is not called a lost quorum', async () => {
  const { seen, diagnosis } = await observeAlarm('volume-deleted');
  expect(diagnosis).toMatchObject({ lost: ['kv-1'], next: null });
  expect(adviseWithoutRepair(diagnosis, seen, null).problems.at(-1)).toContain('during the alarm');
});
