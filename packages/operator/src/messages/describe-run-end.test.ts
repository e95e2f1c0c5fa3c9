import type { RunEnd } from '@moult/rolling-upgrade/internal';
import { parseReasons, type Reason } from '@moult/service';
import { expect, test } from 'vitest';
import { describeStep } from '@moult/service/internal';
import { formatOutcome } from './outcome.js';
import { commandHints } from './command-hints.js';
import { explainRunEnd, undoLines } from './describe-run-end.js';

test.each<[RunEnd, readonly Reason[]]>([
  [{ kind: 'finished', outcome: 'done', left: [] }, []],
  [{ kind: 'finished', outcome: 'aborted', left: [] }, ['aborted']],
  [{ kind: 'finished', outcome: 'aborted', left: ['kv-1'] }, ['aborted', 'aborted-incomplete']],
  [{ kind: 'interrupted', at: 'safe-point' }, ['interrupted', 'stopped-at-safe-point']],
  [{ kind: 'interrupted', at: 'now' }, ['interrupted', 'stopped-at-once']],
  [{ kind: 'paused', because: 'lunch' }, ['paused']],
  [{ kind: 'busy', by: 'ada', until: 0 }, ['busy']],
  [{ kind: 'overtaken', by: 'ada' }, ['overtaken']],
  [{ kind: 'other-plan', hash: 'abc' }, ['other-plan']],
  [{ kind: 'blind', because: 'timeout' }, ['blind']],
])('the end of a run %j has the codes %j, and the next command stays last', (end, reasons) => {
  const lines = formatOutcome(
    explainRunEnd(end, commandHints('infra-v2', 'upgrade', 'nx'), describeStep('rollback')),
  );
  expect(parseReasons(lines.join('\n'))).toEqual(reasons);
  expect(lines.at(-1)?.startsWith('next: ')).toBe(reasons.length > 0);
});

test('a call that is not undone is named with its node and the value to restore', () => {
  expect(undoLines([{ name: 'weight', node: 'kv-1', saved: '10' }, { name: 'balancer' }], 'Undo it')).toEqual(
    [
      'warning: the call weight for kv-1 may still be in effect (previous value: 10). Undo it.',
      'warning: the call balancer may still be in effect. Undo it.',
    ],
  );
});
