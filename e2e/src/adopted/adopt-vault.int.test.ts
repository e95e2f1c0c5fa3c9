import { expectReason } from '@moult/laboratory';
import { test } from 'vitest';
import { z } from 'zod';
import {
  expectUnhealthyWithoutQuorum,
  moultWith,
  onceUp,
  request,
  say,
  upgradeUnderTraffic,
} from './described/described-cluster.js';
import { OwnersCluster } from './owners-cluster.js';
import { type Client, OwnersTraffic } from './owners-traffic.js';

const secret = z.object({ data: z.object({ value: z.string() }) }).nullable();
const voters = z.object({
  data: z.object({ config: z.object({ servers: z.array(z.object({ voter: z.literal(true) })).length(3) }) }),
});
const api = (address: string, path: string): string => `http://${address}:8200/v1/${path}`;

/** A Vault client for the test traffic. A standby forwards reads to the active member, so every read returns that member's data. */
const client: Client = {
  write: async (address, key, token) => {
    await request('PUT', api(address, `shop/${key}`), { 'X-Vault-Token': token }, { value: btoa(key) });
  },
  read: async (address, key, token) =>
    secret.parse(await request('GET', api(address, `shop/${key}`), { 'X-Vault-Token': token }))?.data.value ??
    null,
};

/** Initializes the cluster, and returns its root token and a token with only the permissions that the guide lists. */
async function initialize(address: string): Promise<{ root: string; operator: string }> {
  await onceUp('Vault', () => request('GET', api(address, 'sys/init'), {}));
  const body = JSON.stringify({ recovery_shares: 1, recovery_threshold: 1 });
  const answer = await fetch(api(address, 'sys/init'), { method: 'PUT', body });
  const root = z.object({ root_token: z.string() }).parse(await answer.json()).root_token;
  const call = (method: string, path: string, json?: unknown) =>
    request(method, api(address, path), { 'X-Vault-Token': root }, json);
  await onceUp('three voters', async () => voters.parse(await call('GET', 'sys/storage/raft/configuration')));
  await call('POST', 'sys/mounts/shop', { type: 'kv' });
  const policy = ['configuration', 'autopilot/configuration', 'snapshot']
    .map((path) => `path "sys/storage/raft/${path}" { capabilities = ["read"] }`)
    .join('\n');
  await call('PUT', 'sys/policies/acl/moult', { policy });
  const created = await call('POST', 'auth/token/create', { policies: ['moult'] });
  return {
    root,
    operator: z.object({ auth: z.object({ client_token: z.string() }) }).parse(created).auth.client_token,
  };
}

test('Vault with KMS auto-unseal is adopted and upgraded from 1.21 to 2.0', async () => {
  await using owner = await OwnersCluster.make('vault', say);
  const addresses = Object.values(await owner.nodes()).map(({ address }) => address);
  const { root, operator } = await initialize(addresses[0] ?? '');
  await using application = new OwnersTraffic(client, addresses, root);
  const moult = moultWith(owner, { VAULT_TOKEN: operator });
  const adopt = 'adopt own --tag Role=vault --reached-at private --terraform ignores-ami --yes';

  expectReason(await moultWith(owner, {})(adopt, 4), 'not-let-in');
  await moult(adopt);
  await upgradeUnderTraffic(moult, application, { image: owner.images.v2, version: '2.0.1' });
  await expectUnhealthyWithoutQuorum(owner, moult, { units: 'vault', electionTimeoutMs: 12_000 });
}, 2_400_000);
