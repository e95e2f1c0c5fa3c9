import { expect, test } from 'vitest';
import { lastLine, testReason } from './last-line.js';

test('returns the last non-blank line, or a placeholder for empty output', () => {
  expect(lastLine('one\n two \n\n')).toBe('two');
  expect(lastLine('\n')).toBe('nothing');
});

test('the failed check is the reason, even if later checks passed', () => {
  const said = 'ok the address is followed\nFAILED the clock is right: chrony is off \nok etcd runs\n';
  expect(testReason(said)).toBe('FAILED the clock is right: chrony is off');
});

test('a list of findings is reported with its introductory line', () => {
  expect(testReason('looking\nleft over from a node: /a\n/b\n/c\n')).toBe('left over from a node: /a /b /c');
});

test('a test that failed after all checks passed is reported with its last line', () => {
  expect(testReason('ok one\nok two\n')).toBe('ok two');
});
