import { expect, test } from 'vitest';
import type { CqlMember } from './member.js';
import { mayChangeSchema } from './schema.js';

test.each([
  [['5.0.8', null], true],
  [['5.0.9', '4.1.10'], false],
])('5.0.9 with the peers %j may change the schema: %s', async (peers, expected) => {
  const run = ({ name }: { name: string }) =>
    Promise.resolve((name === 'system.local' ? ['5.0.9'] : peers).map((one) => ({ release_version: one })));
  expect(await mayChangeSchema({ run } as unknown as CqlMember)).toBe(expected);
});
