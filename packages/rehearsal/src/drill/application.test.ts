import { FakeClock } from '@moult/operator/internal/traffic/testing';
import { expect, test } from 'vitest';
import { Application } from './application.js';

test('only keys that a check has seen are deleted', async () => {
  const clock = new FakeClock();
  const application = new Application(clock, 'key-');
  const send = () => Promise.resolve({ kind: 'ok', result: null } as const);
  const client = { put: send, delete: send, [Symbol.asyncDispose]: () => Promise.resolve() };
  application.deletableBefore = clock.now() + 500;
  await application.start(() => Promise.resolve(client));
  for (let second = 0; second < 10; second += 1) await clock.pass(1_000);
  await Promise.all([application[Symbol.asyncDispose](), clock.pass(1_000)]);
  const deleted = application.requests.flatMap(({ kind, key }) => (kind === 'delete' ? key : []));
  expect(deleted.toSorted()).toEqual(['key-0000000', 'key-0000001', 'key-0000002']);
});
