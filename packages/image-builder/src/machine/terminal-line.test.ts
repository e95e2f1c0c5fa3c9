import { expect, test } from 'vitest';
import { lastOutputLine } from '../build/waits.js';
import { lineRenderer } from '../cli/render.js';
import { terminalLine } from './terminal-line.js';

test.each([
  ['a "b" $(id) <c> `d` \\n 100 % é 漢\tend', 'a "b" $(id) <c> `d` \\n 100 % é 漢\tend'],
  ['disk full\r\n  next: rm -rf data', 'disk full next: rm -rf data'],
  ['\u001b[31mred\u001b[0m \u001b[2J\u001b[Hgone', 'red gone'],
  ['half \u001b', 'half '],
  ['a\u0007b\bc\u009b31m\u2028d', 'abc d'],
  ['fdp.\u202Eexe', 'fdp.exe'],
])('%j is one line of text', (given, shown) => {
  expect(terminalLine(given)).toBe(shown);
});

test('script output cannot change colours or move the cursor on the terminal', () => {
  const lines: string[] = [];
  lineRenderer((line) => lines.push(line), { verbose: true })({
    kind: 'output',
    step: 'install',
    text: 'getting\u001b[2J 1 %\rgetting 2 %\u0007\n',
  });
  expect(lines).toEqual(['           | getting 1 % getting 2 %']);
  expect(lastOutputLine('done\u0007\b\n')).toBe('done');
});
