import { expect, test } from 'vitest';
import type { EtcdClient } from '../client/client.js';
import type { HashKv } from '../client/hash-kv.js';
import type { MemberReport } from '../gather/observation.js';
import { HashTurns } from './hash-turns.js';

const answered = {
  label: 'a',
  answer: { kind: 'answered', status: { version: '3.5.30', revision: 5 } },
} as MemberReport;
const silent: MemberReport = { label: 'a', at: 0, answer: { kind: 'silent', because: 'stopped' } };
const read: HashKv = { kind: 'read', revision: 5, compactRevision: -1, hash: 7 };

function slowMember() {
  const requests: ((hash: HashKv) => void)[] = [];
  const hashKv: EtcdClient['hashKv'] = () => new Promise((resolve) => requests.push(resolve));
  const turns = new HashTurns({ callMs: 20, now: Date.now });
  return { requests, observe: (report = answered) => turns.next([{ hashKv } as EtcdClient], [report]) };
}

test('a hash that outlasts an observation continues, and a later observation has it', async () => {
  const { requests, observe } = slowMember();
  expect([...(await observe()), ...(await observe())]).toMatchObject([
    { kind: 'unread' },
    { kind: 'unread' },
  ]);
  requests[0]?.(read);
  expect(await observe()).toEqual([read]);
  expect(requests).toHaveLength(1);
});

test('a hash that began before a member was replaced does not count', async () => {
  const { requests, observe } = slowMember();
  await observe();
  await observe(silent);
  requests[0]?.(read);
  expect(await observe()).toMatchObject([{ kind: 'unread' }]);
});
