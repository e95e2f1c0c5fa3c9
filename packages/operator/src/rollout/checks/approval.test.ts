import { expect, test } from 'vitest';
import { CheckedRun } from '../../testing/checked-run.js';
import { approvalCheck } from './approval.js';

/** Creates an approval check whose prompts get these answers. With null, there is no terminal. */
function approval(when: 'canary' | 'every-node', answers: string[] | null) {
  return approvalCheck(when, {
    holder: 'ops@laptop',
    caller: () => Promise.resolve('arn:aws:iam::123456789012:user/ops'),
    // Without the request to discard it, a key that was pressed earlier answers yes.
    openPrompt: () =>
      answers &&
      ((_, earlierInput) => Promise.resolve(earlierInput === 'discarded' ? (answers.shift() ?? '') : 'y')),
  });
}

const approvals = async (run: CheckedRun) =>
  (await run.facts()).flatMap((fact) =>
    fact.kind === 'checked' ? [`${fact.check.node ?? ''} ${fact.says}`] : [],
  );

test('without a terminal the run pauses after the canary, and the journal names the operator who resumed it', async () => {
  const run = new CheckedRun();
  const checks = [approval('canary', null)];
  expect(await run.run(checks)).toMatchObject({ kind: 'paused' });
  expect(await run.run(checks)).toMatchObject({ kind: 'paused' });
  expect([await run.replaced(), run.problems()]).toEqual([['kv-1'], []]);
  await run.scenario.ask('resume', 'looks good');
  expect(await run.run(checks)).toMatchObject({ kind: 'finished' });
  expect(await approvals(run)).toEqual(['kv-1 approved by operator: looks good']);
});

test('on a terminal, yes continues, no pauses, and earlier input is ignored', async () => {
  const run = new CheckedRun();
  const end = await run.run([approval('every-node', ['YES', 'n'])]);
  expect(end).toMatchObject({
    kind: 'paused',
    because: 'approval (after-node kv-2): declined by ops@laptop',
  });
  expect(await approvals(run)).toEqual([
    'kv-1 approved by ops@laptop as arn:aws:iam::123456789012:user/ops at the prompt',
  ]);
});
