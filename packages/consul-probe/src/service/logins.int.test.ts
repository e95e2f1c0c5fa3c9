import { randomUUID } from 'node:crypto';
import { connect } from 'node:net';
import { pollUntil } from '@moult/member-fixture';
import type { AccessContext } from '@moult/service';
import { expect, test } from 'vitest';
import { demandToken } from '../access/demand-token.js';
import { Cluster } from '../test-support/cluster.js';
import { memoryStore } from '../test-support/memory-store.js';
import { placeOf } from './access-place.js';
import { consulLogins } from './logins.js';

test('deleted tokens are detected, and created again with the one that remains', async () => {
  const first = randomUUID();
  await using cluster = await Cluster.start({ token: first });
  const nodes = cluster.members.map(({ spec }) => spec.node);
  const operators = memoryStore({ 'management-token': first });
  const context = {
    description: { nodes: nodes.map((name) => ({ name })) },
    secrets: memoryStore({ 'acl-mode': 'deny', 'first-token': first, 'agent-token': randomUUID() }),
    operators,
    reach: {
      nodes,
      forward: (node: string, port: number) =>
        Promise.resolve(() => Promise.resolve(connect(port, cluster.member(node).spec.address))),
      operatorOnly: async () => operators.read(await operators.list()),
    },
  } as unknown as AccessContext;
  expect(await consulLogins.list(context)).toEqual([]);
  await pollUntil('access control', () => demandToken(placeOf(context), 'if-wanted').catch(() => null));
  const stored = await consulLogins.list(context);
  const tryAll = () => Promise.all(stored.map((login) => login.isAccepted('consul-1')));
  expect(await tryAll()).toEqual([true, true, true, true]);

  const acl = await placeOf(context).acl(
    'consul-1',
    (await operators.read(['moult-token'])).get('moult-token'),
  );
  for (const { accessor, description } of await acl.tokens())
    if (!['moult', 'Anonymous Token'].includes(description)) await acl.deleteToken(accessor);
  expect(await tryAll()).toEqual([false, false, true, false]);
  const users = stored.map(({ user }) => user).filter((user) => user !== 'moult');
  await consulLogins.reset({ ...context, users, responding: nodes });
  expect(await tryAll()).toEqual([true, true, true, true]);
});
