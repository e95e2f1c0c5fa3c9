import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeMembers } from '@moult/member-fixture';
import type { ClusterConnection } from '@moult/service';
import { afterAll, expect, test, vi } from 'vitest';
import { openConsulTransport } from '../access/consul-api.js';
import { moultRules } from '../access/policies.js';
import { consulAcl } from '../client/acl.js';
import { consulDriver } from '../driver/driver.js';
import { consulRules } from '../driver/rules.js';
import { snapshotFolder } from '../snapshot/store.js';
import { Cluster } from '../test-support/cluster.js';
import { leftovers } from '../test-support/leftovers.js';
import { Member } from '../test-support/member.js';
import { consulReplacement } from './replacement.js';

const patiently = { timeout: 60_000, interval: 250 };

const folder = mkdtempSync(join(tmpdir(), 'moult-replacement-'));
afterAll(() => rmSync(folder, { recursive: true }));

const namesOf = (members: readonly Member[]): string[] => members.map(({ spec }) => spec.node).toSorted();

function connectTo(members: readonly Member[], secret: string): ClusterConnection {
  const addresses = new Map(members.map(({ spec }) => [spec.node, spec.address]));
  const dial = async (host: string) => {
    const socket = connect(8500, host);
    await once(socket, 'connect');
    return socket;
  };
  return {
    nodes: namesOf(members),
    now: Date.now,
    forward: () => Promise.reject(new Error('an adopted cluster has endpoints')),
    secrets: () => Promise.resolve(new Map()),
    adopted: {
      addresses,
      login: { secret },
      endpoint: (node) => {
        const host = addresses.get(node) ?? '';
        return Promise.resolve({ address: { scheme: 'http', host, port: 8500 }, dial: () => dial(host) });
      },
    },
  };
}

/** A new driver, which remembers nothing of earlier calls. */
function createDriver(members: readonly Member[]) {
  const clients = new Map(members.map(({ spec, client }) => [spec.node, client]));
  return consulDriver({
    rules: consulRules({ version: '1.8.7', electionTimeoutMs: 1_000 }),
    nodes: namesOf(members),
    connect: (node) => Promise.resolve(clients.get(node) ?? expect.unreachable()),
    snapshots: snapshotFolder(folder),
    now: Date.now,
  });
}

async function awaitAnswers(members: readonly Member[], answer: object): Promise<void> {
  const look = async () => (await createDriver(members).look(namesOf(members))).members;
  await expect
    .poll(look, patiently)
    .toMatchObject(members.map(() => ({ answer: { healthy: true, ...answer } })));
}

test('the leader is replaced, and a later server at its address joins and is removed after its death', async () => {
  const token = randomUUID();
  await using cluster = await Cluster.start({
    token,
    extra: 'autopilot { server_stabilization_time = "3s" }',
  });
  const added: Member[] = [];
  await using _ = { [Symbol.asyncDispose]: () => removeMembers(added) };
  const [old, followers] = [await cluster.leader(), await cluster.followers()];
  const add = async (node: string, address: string): Promise<Member> => {
    const member = await Member.start({ ...old.spec, node, address, volume: leftovers.name(`new-${node}`) });
    added.push(member);
    return member;
  };

  const connection = connectTo(cluster.members, token);
  const acl = consulAcl(await openConsulTransport(connection, old.spec.node), { token });
  const limited = randomUUID();
  await acl.setPolicy({ name: 'limited', rules: moultRules });
  await acl.makeToken({ policy: 'limited', secret: limited });
  expect(await consulReplacement.findBlockers(connection)).toEqual([]);
  await expect
    .poll(() => consulReplacement.findBlockers(connectTo(cluster.members, limited)), patiently)
    .toEqual([expect.stringContaining('lacks agent:write, node:write.')]);

  const lease = { token: 't', notAfter: Date.now() + 60_000 };
  expect(await createDriver(cluster.members).saveSnapshot('plan', old.spec.node, lease)).toMatchObject({
    kind: 'done',
  });
  const staying = [...followers, await add('consul-4', old.spec.address.replace(/\d+$/, '14'))];
  const all = [...staying, old];
  await awaitAnswers(cluster.members, { nonVoters: ['consul-4'] });
  await awaitAnswers(all, { voters: namesOf(all), nonVoters: [], sentinel: 'readable' });

  const wasRunning: boolean[] = [];
  const stop = async (): Promise<void> => {
    const { State } = await (await old.engine()).inspect();
    wasRunning.push(State.Running);
    if (State.Running) await old.stop();
  };
  const removal = {
    connection: { ...connectTo(all, token), nodes: namesOf(staying) },
    address: old.spec.address,
  };
  await vi.waitFor(
    () => consulReplacement.removePeer({ ...removal, running: { node: old.spec.node, stop } }),
    patiently,
  );
  // A server that had exited would have been started again by a unit with Restart=always.
  expect(wasRunning[0]).toBe(true);
  await awaitAnswers(staying, { voters: namesOf(staying), nonVoters: [] });

  const later = await add('consul-5', old.spec.address);
  const voters = namesOf([...staying, later]);
  await awaitAnswers([...staying, later], { voters, nonVoters: [], sentinel: 'readable' });
  await later.kill();
  await awaitAnswers(staying, { voters });
  await vi.waitFor(() => consulReplacement.removePeer(removal), patiently);
  await consulReplacement.removePeer(removal);
  // An entry that stayed in gossip would later take a new server at its address out of the others' routes.
  for (const { client } of staying)
    await expect
      .poll(async () => (await client.agentMembers()).map(({ name }) => name).toSorted())
      .toEqual(namesOf(staying));
  await awaitAnswers(staying, { voters: namesOf(staying), nonVoters: [] });
}, 240_000);
