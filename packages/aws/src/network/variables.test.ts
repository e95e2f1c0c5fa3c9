import { expect, test } from 'vitest';
import { variable } from './variables.js';

test.each([
  ['a carriage return of Windows', (value: string) => `${value}\r`],
  ['spaces', (value: string) => ` ${value} `],
  ['a byte-order mark', (value: string) => `\ufeff${value}`],
  ['double quotes', (value: string) => `"${value}"`],
  ['single quotes, and a line break', (value: string) => `'${value}'\r\n`],
])('a variable’s value is read without %s around it', (_, as) => {
  expect(variable({ A: as('http://proxy.example:3128') }, 'A')).toBe('http://proxy.example:3128');
  expect(variable({ A: as('/etc/ssl/company ca.pem') }, 'A')).toBe('/etc/ssl/company ca.pem');
  expect(variable({ A: as('') }, 'A')).toBeUndefined();
});
