import { join } from 'node:path';
import { startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { afterAll, beforeAll, test } from 'vitest';
import { expectNothingLeft } from './testing/expect-nothing-left.js';
import { killPoints } from './testing/killed-build.js';

const folder = join(import.meta.dirname, 'testing/light');
let testbed: Testbed;
beforeAll(async () => {
  testbed = await startTestbed();
});
afterAll(() => testbed[Symbol.asyncDispose]());

test.each(killPoints)('after a build is killed at "$name", the next build removes all its leftovers', (at) =>
  expectNothingLeft(testbed, folder, at),
);
