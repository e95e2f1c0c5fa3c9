import { describe, expect, it } from 'vitest';
import { printAddress, readAddress } from './address.js';

const malformed = 'not of the form host:port or http://host:port';

const hasPathOrQuery = 'an address must not have a path or query';

describe('an address', () => {
  it.each([
    ['10.0.0.1', 'http://10.0.0.1:8500'],
    ['consul-1:8501', 'http://consul-1:8501'],
    ['http://consul-1', 'http://consul-1:8500'],
    ['http://consul-1:80', 'http://consul-1:80'],
    ['https://consul-1:443/', 'https://consul-1:443'],
    ['[::1]:8500', 'http://[::1]:8500'],
    ['http://[::1]', 'http://[::1]:8500'],
  ])('"%s" is %s', (text, printed) => {
    const read = readAddress(text, 8500);
    expect(read.kind === 'address' ? printAddress(read.address) : read).toBe(printed);
  });

  it.each([
    ['', malformed],
    ['a b', malformed],
    ['host:99999', malformed],
    ['host:0', 'port 0 is invalid'],
    ['ftp://host', 'only http and https are supported'],
    ['http://host/v1', hasPathOrQuery],
    ['http://host?token=1', hasPathOrQuery],
  ])('"%s" is refused: %s', (text, why) => {
    expect(readAddress(text, 8500)).toEqual({ kind: 'bad', because: `address "${text}": ${why}` });
  });

  it('with a password is refused without repeating it', () => {
    const read = readAddress('http://user:hunter2@host', 8500);
    expect(read).toMatchObject({ kind: 'bad', because: expect.stringContaining('do not belong') as unknown });
    expect(JSON.stringify(read)).not.toContain('hunter2');
  });
});
