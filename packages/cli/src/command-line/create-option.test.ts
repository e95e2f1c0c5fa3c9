import { Command } from 'commander';
import { expect, test } from 'vitest';
import { createOption } from './create-option.js';

function parse(...values: string[]): unknown {
  const command = new Command()
    .addOption(createOption({ flags: '--deadline <step=time>', says: '', value: 'deadlines' }))
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  return command
    .parse(
      values.flatMap((value) => ['--deadline', value]),
      { from: 'user' },
    )
    .opts();
}

test('repeated deadlines are collected in milliseconds', () => {
  expect(parse('Prove=1.5H', 'copy-data = 90 min\r')).toEqual({
    deadline: { prove: 5_400_000, 'copy-data': 5_400_000 },
  });
});

test.each(['prove', 'prove=45', '45m', 'prove=-1h'])('%s is refused with an example', (value) => {
  expect(() => parse(value)).toThrow('prove=45m');
});

test.each(['two', '0', '1.5'])('%s is no count', (text) => {
  const { parseArg } = createOption({ flags: '--part <number>', says: '', value: 'count' });
  expect(() => parseArg?.(text, 0)).toThrow('positive whole number');
});
