import { expect, test } from 'vitest';
import { interruptible } from './interrupt.js';

/** Delivers signals at these times (ms) and returns the printed messages and the abort signal. */
function heardAt(...times: number[]): { readonly said: readonly string[]; readonly signal: AbortSignal } {
  const said: string[] = [];
  let now = 0;
  const { signal, heard } = interruptible(
    (text) => said.push(text.split(':')[0] ?? ''),
    () => now,
    () => said.push('exit'),
  );
  for (const time of times) {
    now = time;
    heard();
  }
  return { said, signal };
}

test('the first Ctrl-C cleans up, and a second one leaves cleanup to the next build', () => {
  expect(heardAt().signal.aborted).toBe(false);
  expect(heardAt(1000).said).toEqual(['interrupted']);
  expect(heardAt(1000).signal.aborted).toBe(true);
  expect(heardAt(1000, 3000).said).toEqual([
    'interrupted',
    'stopped without cleanup',
    'reason',
    'reason',
    'exit',
  ]);
});

test('one Ctrl-C that is delivered twice, as under npx, counts once', () => {
  expect(heardAt(1000, 1020, 1040).said).toEqual(['interrupted']);
});
