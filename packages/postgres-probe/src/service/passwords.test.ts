import type { ClusterConnection, NodeScript, PasswordContext } from '@moult/service';
import { expect, test } from 'vitest';
import { passwords } from './passwords.js';

const nodes = ['db-1', 'db-2', 'db-3', 'db-4', 'db-5'];

/** Connects to members whose Patroni has this dynamic configuration. */
function connect(
  answer: (node: string, text: string, deadlineMs: number) => string,
  config: object = {},
): ClusterConnection {
  const run = (node: string, { text, deadlineMs }: NodeScript) => {
    const stdout = text.endsWith('/config') ? JSON.stringify(config) : answer(node, text, deadlineMs);
    return Promise.resolve({ code: 0, stdout, stderr: '' });
  };
  return { nodes, run } as unknown as ClusterConnection;
}

test('no member replicates as a role while its password changes or it is dropped', async () => {
  const roles = new Map(nodes.map((node) => [node, 'replicator']));
  const changes: string[] = [];
  const reach = connect((node, text) => {
    const role = /username: "(\w+)"/.exec(text)?.[1];
    if (role !== undefined) roles.set(node, role);
    const change = /set_password replicator|drop role/.exec(text)?.[0];
    if (change !== undefined)
      changes.push(`${node}: ${change}, all use ${[...new Set(roles.values())].join()}`);
    return node === 'db-4' ? 'f' : 't';
  });
  const secrets = { replace: () => Promise.resolve() };
  await passwords.change({ reach, running: nodes, secrets, next: () => 'new' } as unknown as PasswordContext);
  expect(changes).toEqual([
    'db-4: set_password replicator, all use moult_rotation',
    'db-4: drop role, all use replicator',
  ]);
});

test("the waits for a member follow Patroni's live loop_wait and retry_timeout", async () => {
  const limits = new Set<string>();
  const record = (_: string, text: string, deadlineMs: number): string => {
    if (text.includes('await stream_as')) limits.add(`${/wait_seconds=\d+/.exec(text)?.[0]} ${deadlineMs}`);
    return 'f';
  };
  const reach = connect(record, { ttl: 200, loop_wait: 60, retry_timeout: '30' });
  const secrets = { replace: () => Promise.resolve() };
  await passwords.change({ reach, running: nodes, secrets, next: () => 'new' } as unknown as PasswordContext);
  expect([...limits]).toEqual(['wait_seconds=220 880000']);
});

test('a rotation is refused while any node keeps the data of an earlier major version', async () => {
  await passwords.check?.(connect(() => '17\nbefore\nmajor'));
  const kept = connect((node) => (node === 'db-5' ? '15\n17\nmajor' : '17\nmajor'));
  await expect(passwords.check?.(kept)).rejects.toThrow(/db-5.*convert-data forget/);
});
