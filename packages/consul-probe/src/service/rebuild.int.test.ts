import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { pollUntil } from '@moult/member-fixture';
import type { RebuildContext } from '@moult/service';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { openConsulTransport } from '../access/consul-api.js';
import { moultRules, policyNames } from '../access/policies.js';
import { operatorSecretNames } from '../access/secrets.js';
import { consulAcl } from '../client/acl.js';
import { ask, askFor } from '../client/ask.js';
import { Cluster } from '../test-support/cluster.js';
import { consulRebuild } from './rebuild.js';

const catalog = z.array(z.object({ ID: z.string(), Node: z.string() }));

test('a server that is rebuilt before its failure is detected can register with its new ID', async () => {
  const [token, own, newId] = [randomUUID(), randomUUID(), randomUUID()];
  // Rare probes keep the failure detector from freeing the name during the test.
  await using cluster = await Cluster.start({ token, extra: 'gossip_lan { probe_interval = "10m" }' });
  const leader = (await cluster.leader()).spec;
  const old = cluster.member(leader.node === 'consul-1' ? 'consul-2' : 'consul-1');
  const { node: name, address: serviceAddress } = old.spec;
  const dial = async () => {
    const socket = connect(8500, leader.address);
    await once(socket, 'connect');
    return socket;
  };
  const tokens = { [operatorSecretNames.management]: token, [operatorSecretNames.moult]: own };
  const connection = {
    nodes: [leader.node],
    now: Date.now,
    forward: () => Promise.resolve(dial),
    secrets: () => Promise.resolve(new Map<string, string>()),
    operatorOnly: () => Promise.resolve(new Map(Object.entries(tokens))),
  };
  const caller = { transport: await openConsulTransport(connection, leader.node), token, deadlineMs: 10_000 };
  const acl = consulAcl(caller.transport, { token });
  await acl.setPolicy({ name: policyNames.moult, rules: moultRules });
  await acl.makeToken({ policy: policyNames.moult, secret: own });
  const readId = async (): Promise<string | null> => {
    const nodes = await askFor(caller, { method: 'GET', path: '/v1/catalog/nodes' }, catalog);
    return nodes.find(({ Node }) => Node === name)?.ID ?? null;
  };
  await pollUntil('the old server to register', readId);

  await old.kill();
  const context = { connection, node: { name, serviceAddress } as RebuildContext['node'] };
  await consulRebuild.remove(context);
  expect(await readId()).toBeNull();
  // The engine repeats the step after an error.
  await consulRebuild.remove(context);

  // This is the new server's request. A real one would first wait up to a minute for the leader's reconciliation.
  const body = JSON.stringify({ ID: newId, Node: name, Address: serviceAddress });
  await ask(caller, { method: 'PUT', path: '/v1/catalog/register', body });
  expect(await readId()).toBe(newId);
}, 180_000);
