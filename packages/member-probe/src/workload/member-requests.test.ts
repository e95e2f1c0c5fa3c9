import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { MemberRequests } from './member-requests.js';
import { MemberClients } from './member-clients.js';

const rules = { isRefusal: (): boolean => false, hadNoEffect: (): boolean => false };

/** A fake member that counts the connections to it. */
function member(): { readonly asked: MemberRequests<object>; readonly ways: () => number } {
  let opened = 0;
  const open = (): Promise<object> => Promise.resolve({ way: (opened += 1) });
  return { asked: new MemberRequests(new MemberClients('kv-1', open), rules), ways: () => opened };
}

/** A call that responds after this many milliseconds, unless its signal aborts first. */
const after =
  (ms: number) =>
  (_client: object, { signal }: { readonly signal: AbortSignal }): Promise<string> =>
    sleep(ms, 'answer', { signal });

test('a late response does not drop a connection on which other requests succeed', async () => {
  const { asked, ways } = member();
  const late = asked.write(AbortSignal.timeout(60), after(10_000));
  await asked.write(AbortSignal.timeout(10_000), after(20));
  expect((await late).kind).toBe('unknown');
  expect((await asked.write(AbortSignal.timeout(10_000), after(0))).kind).toBe('ok');
  expect(ways()).toBe(1);
});

test('a connection without any response for a whole deadline is replaced', async () => {
  const { asked, ways } = member();
  await asked.write(AbortSignal.timeout(10_000), after(0));
  expect((await asked.write(AbortSignal.timeout(30), after(10_000))).kind).toBe('unknown');
  await asked.write(AbortSignal.timeout(10_000), after(0));
  expect(ways()).toBe(2);
});
