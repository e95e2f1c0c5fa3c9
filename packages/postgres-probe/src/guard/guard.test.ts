import { expect, test } from 'vitest';
import type { PostgresClient } from '../client/client.js';
import { guardIn, restoreGuard, setGuard } from './guard.js';

test('a change of the guard is done only when Patroni reports it', async () => {
  let answers: object[] = [{}];
  const client = {
    settings: () => Promise.resolve(answers.length > 1 ? answers.shift() : answers[0]),
    changeSettings: (change: object) => Promise.resolve((answers = [...answers, ...answers, change])),
  } as unknown as PostgresClient;
  const found = { member_slots_ttl: 'null' };
  await setGuard(client, found, {});
  expect(guardIn(await client.settings()).kind).toBe('on');
  await restoreGuard(client, found, {});
  expect(guardIn(await client.settings()).kind).toBe('off');
});
