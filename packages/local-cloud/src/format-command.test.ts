import { expect, test } from 'vitest';
import { formatCommand } from './format-command.js';

test.each([
  ['npx moult', 'npx moult local-cloud up'],
  ['infra/run', 'npx @moult/local-cloud up'],
  [undefined, 'npx @moult/local-cloud up'],
])('a suggested command is spelled correctly when %s started this one', (starter, line) => {
  expect(formatCommand('up', { MOULT_COMMAND: starter })).toBe(line);
});
