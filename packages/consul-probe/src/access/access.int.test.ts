import { randomUUID } from 'node:crypto';
import { httpTransport } from '@moult/member-probe';
import { pollUntil } from '@moult/member-fixture';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { consulAcl } from '../client/acl.js';
import { consulClient, type ConsulClient } from '../client/client.js';
import { Cluster } from '../test-support/cluster.js';
import type { Member } from '../test-support/member.js';
import { memoryStore } from '../test-support/memory-store.js';
import { endTokens, issueTokens, listApplications } from './applications.js';
import { type ConsulAccessPlace, demandToken } from './demand-token.js';
import { settleTokens, storeTokens } from './renew-tokens.js';
import { operatorSecretNames, serverSecretNames } from './secrets.js';

const first = randomUUID();
const secrets = memoryStore({
  [serverSecretNames.mode]: 'deny',
  [serverSecretNames.first]: first,
  [serverSecretNames.agent]: randomUUID(),
});
const operators = memoryStore({ [operatorSecretNames.management]: first });
let cluster: Cluster;
let place: ConsulAccessPlace;

beforeAll(async () => {
  cluster = await Cluster.start({ token: first });
  place = {
    servers: cluster.members.map(({ spec }) => spec.node),
    acl: (server, token) =>
      Promise.resolve(consulAcl(transportOf(server), token === undefined ? {} : { token })),
    secrets,
    operators,
  };
});
afterAll(() => cluster[Symbol.asyncDispose]());

const transportOf = (server: string) =>
  httpTransport({ scheme: 'http', host: cluster.member(server).spec.address, port: 8500 });

const as = (token: string | undefined): ConsulClient =>
  consulClient(transportOf('consul-1'), token === undefined ? {} : { token });

const write = (client: ConsulClient, key: string): Promise<string> =>
  client.writeKey({ key, value: '1' }).catch((error: unknown) => String(error));

it('a cluster created with ACLs gets tokens for its agents, Moult and operators', async () => {
  // The ACL system becomes ready shortly after the leader election.
  const enabled = await pollUntil('access control', () => demandToken(place, 'if-wanted').catch(() => null));
  expect(enabled).toEqual({ kind: 'enabled' });
  expect(await demandToken(place, 'now')).toEqual({ kind: 'unchanged' });
  const own = await operators.read([operatorSecretNames.moult, operatorSecretNames.operator]);
  const moult = as(own.get(operatorSecretNames.moult));
  expect(await write(moult, 'moult/a')).toBe('written');
  expect(await write(moult, 'other/a')).toContain('403');
  expect(await moult.raftPeers('own')).toHaveLength(3);
  await moult.receiveSnapshot({ write: () => Promise.resolve() }).catch((error: unknown) => {
    // Check only that the token is permitted to take a snapshot. Any other error is irrelevant to this test.
    expect(String(error)).not.toContain('403');
  });
  const person = as(own.get(operatorSecretNames.operator));
  expect((await person.readKey('moult/a', 'consistent')).entries).toHaveLength(1);
  expect(await write(person, 'moult/a')).toContain('403');
});

it('an application can write only below its prefix, until its access is revoked', async () => {
  const application = { name: 'shop', prefix: 'shop/', ends: null };
  const [one, two] = [
    (await issueTokens(place, application)).application.secret,
    (await issueTokens(place, application)).application.secret,
  ];
  for (const token of [one, two]) {
    expect(await write(as(token), 'shop/a')).toBe('written');
    expect(await write(as(token), 'other/a')).toContain('403');
    expect(await write(as(token), 'moult/a')).toContain('403');
  }
  const three = (await issueTokens(place, application)).application.secret;
  expect(await write(as(one), 'shop/a')).toContain('403');
  expect(await write(as(two), 'shop/a')).toBe('written');
  expect(await listApplications(operators)).toEqual([application]);
  await endTokens(place, 'shop');
  for (const token of [two, three]) expect(await write(as(token), 'shop/a')).toContain('403');
  expect(await listApplications(operators)).toEqual([]);
});

/** Reads the stored management token and Moult's own token. */
async function stored(): Promise<{ readonly management: string; readonly moult: string }> {
  const management = (await secrets.read([serverSecretNames.first])).get(serverSecretNames.first) ?? '';
  const moult = (await operators.read([operatorSecretNames.moult])).get(operatorSecretNames.moult) ?? '';
  return { management, moult };
}

const lists = (token: string): Promise<string> =>
  consulAcl(transportOf('consul-1'), { token })
    .tokens()
    .then(
      () => 'tokens',
      (error: unknown) => String(error),
    );

it('new tokens work alongside the old ones, and after a rollback only the old ones work', async () => {
  const old = await stored();
  expect(await storeTokens(place, 'new')).toBe('changed');
  const made = await stored();
  // Store the new tokens a second time, as a command does when it resumes after a kill. The stored tokens must not change.
  expect(await storeTokens(place, 'new')).toBe('changed');
  expect(await stored()).toEqual(made);
  for (const { management, moult } of [old, made]) {
    await pollUntil('every server to know the tokens', async () =>
      (await lists(management)) === 'tokens' ? 1 : null,
    );
    expect(await write(as(moult), 'moult/a')).toBe('written');
  }
  await storeTokens(place, 'old');
  expect(await stored()).toEqual(old);
  await settleTokens(place);
  expect(await write(as(made.moult), 'moult/a')).toContain('403');
  expect(await lists(made.management)).toContain('403');
  expect(await write(as(old.moult), 'moult/a')).toBe('written');
}, 60_000);

// Safety rule: unless every server restarts, the next leader would recreate the old initial management token.
it('once every server has restarted with the new tokens, the old ones are invalid under any leader', async () => {
  const old = await stored();
  await storeTokens(place, 'new');
  const made = await stored();
  const startAnew = (member: Member): Promise<void> =>
    member.replace(member.spec.hcl.replaceAll(old.management, made.management));
  for (const member of cluster.members) {
    await startAnew(member);
    await pollUntil('the server to be back', () =>
      as(made.moult)
        .autopilotHealth()
        .then(({ healthy }) => (healthy ? true : null))
        .catch(() => null),
    );
  }
  await settleTokens(place);
  await startAnew(await cluster.leader());
  await pollUntil('another leader', async () => ((await lists(made.management)) === 'tokens' ? true : null));
  expect(await lists(old.management)).toContain('403');
  expect(await write(as(old.moult), 'moult/a')).toContain('403');
  expect(await write(as(made.moult), 'moult/a')).toBe('written');
  expect(await operators.list()).not.toContain('renewal-tokens');
}, 180_000);
