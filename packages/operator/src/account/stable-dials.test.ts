import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { stableDials } from './stable-dials.js';

test('a dial is shared only by callers of the same port on the same instance', () => {
  const stable = stableDials();
  const dialTo = (instance: string, port: number) =>
    stable({ instance, host: '127.0.0.1', port }, () => Promise.resolve(new PassThrough()));
  const first = dialTo('i-old', 5432);
  expect(first.isStable).toBe(true);
  expect(dialTo('i-old', 5432)).toBe(first);
  expect(dialTo('i-new', 5432)).not.toBe(first);
  expect(dialTo('i-old', 8008)).not.toBe(first);
});
