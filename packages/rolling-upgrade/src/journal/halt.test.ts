import { expect, test } from 'vitest';
import { type HaltCause, haltCause } from './halt.js';
import { no, notYet, reopen, type Verdict } from './verdict.js';

test.each<[HaltCause, readonly Verdict[]]>([
  ['deadline-exceeded', []],
  ['deadline-exceeded', [notYet('replacement-running', 'pending'), notYet('launch', 'no capacity')]],
  ['check-failed', [notYet('not-leader', 'no leader'), no('settings-safe', 'an alarm')]],
  ['call-refused', [no('launch', 'UnauthorizedOperation')]],
  ['attempts-exhausted', [reopen('replacement-lives', 'launch', 'terminated')]],
])('the cause %s follows from the evidence of a halt', (cause, evidence) => {
  expect(haltCause({ subject: 'kv-1', step: 'launch', because: '', evidence, safe: [], next: [] })).toBe(
    cause,
  );
});
