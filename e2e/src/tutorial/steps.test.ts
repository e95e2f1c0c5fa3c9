import { expect, test } from 'vitest';
import { findMissingLines, parseSteps } from './steps.js';

const fence = (language: string, text: string) => `\`\`\`${language}\n${text}\n\`\`\`\n\n`;

test('output belongs to the commands before it, and other languages are skipped', () => {
  const page = fence('sh', 'one') + fence('ts', 'export {};') + fence('', 'done') + fence('sh', 'two');
  expect(parseSteps(page)).toEqual([
    { commands: 'one\n', shown: 'done\n' },
    { commands: 'two\n', shown: '' },
  ]);
});

test.each([
  ['0 of 1,748 writes lost', '0 of 912 writes lost'],
  ['total time: 2 min 5 s', 'total time: 58.3 s'],
  ['etcd-1  leader  i-0a4a6a5e9ce915dba', 'etcd-3 follower i-f57e377143724e681'],
  ['report: …/report.html', 'report: /home/a (b)/report.html'],
])('%s matches the output %s', (shown, output) => {
  expect(findMissingLines(shown, `before\n${output}\nafter`)).toEqual([]);
});

test.each([
  ['etcd 3.5.30', 'etcd 3.5.16'],
  ['3 of 3 are healthy', '2 of 3 are healthy'],
  ['1', '0'],
  ['PASSED', 'FAILED'],
  ['healthy', 'unhealthy'],
])('%s does not match the output %s', (shown, output) => {
  expect(findMissingLines(shown, output)).toEqual([shown]);
});
