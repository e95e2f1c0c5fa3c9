import { MemberSilent } from '@moult/member-probe';
import { expect, it } from 'vitest';
import type { PostgresClient } from '../client/client.js';
import { PostgresRefused } from '../client/refusal.js';
import { throughLeader } from './through-leader.js';

const asked = { member: 'x', question: 'write' };

function three(answer: (at: number) => Error | null): {
  clients: readonly PostgresClient[];
  tried: number[];
} {
  const tried: number[] = [];
  const clients = [0, 1, 2].map((at) => ({
    label: String(at),
    writeKey: () => {
      tried.push(at);
      const error = answer(at);
      return error === null ? Promise.resolve() : Promise.reject(error);
    },
  }));
  return { clients: throughLeader(clients as unknown as readonly PostgresClient[]), tried };
}
const readOnly = new PostgresRefused(asked, '25006', 'read-only');
const write = { key: 'k', value: 'v' };

it('a write moves on from standbys to the primary, and the next one starts there', async () => {
  const { clients, tried } = three((at) => (at === 2 ? null : readOnly));
  await clients[0]?.writeKey(write);
  await clients[1]?.writeKey(write);
  expect(tried).toEqual([0, 1, 2, 2]);
});

it('a write without a response is not repeated, and the next one starts at another member', async () => {
  const silent = new MemberSilent(asked, 'deadline', 1, null);
  const { clients, tried } = three((at) => (at === 0 ? silent : null));
  await expect(clients[0]?.writeKey(write)).rejects.toBe(silent);
  await clients[0]?.writeKey(write);
  expect(tried).toEqual([0, 1]);
});

it('a cluster of standbys alone refuses', async () => {
  await expect(three(() => readOnly).clients[0]?.writeKey(write)).rejects.toBe(readOnly);
});
