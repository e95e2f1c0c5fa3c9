import { z } from 'zod';
import { onceUp, request } from '../described/described-cluster.js';
import type { Client } from '../owners-traffic.js';

const secret = z.object({ data: z.object({ value: z.string() }) }).nullable();
const configuration = z.object({
  data: z.object({ config: z.object({ servers: z.array(z.object({ voter: z.boolean() })) }) }),
});
const created = z.object({ auth: z.object({ client_token: z.string() }) });

/** The URL of a path of a member's API. */
export const api = (address: string, path: string): string => `http://${address}:8200/v1/${path}`;

/** A Vault client for the test traffic. A standby forwards reads to the active member, so every read returns that member's data. */
export const client: Client = {
  write: async (address, key, token) => {
    await request('PUT', api(address, `shop/${key}`), { 'X-Vault-Token': token }, { value: btoa(key) });
  },
  read: async (address, key, token) =>
    secret.parse(await request('GET', api(address, `shop/${key}`), { 'X-Vault-Token': token }))?.data.value ??
    null,
};

/** The policies that the manual lists: for Raft's state, the tests of an image, and the strategy `group`. */
const policies = {
  raft: ['configuration', 'autopilot/configuration', 'snapshot']
    .map((path) => `path "sys/storage/raft/${path}" { capabilities = ["read"] }`)
    .join('\n'),
  needs: `path "sys/audit" { capabilities = ["read", "sudo"] }
    path "sys/mounts" { capabilities = ["read"] }
    path "sys/auth" { capabilities = ["read"] }`,
  group: `path "sys/storage/raft/remove-peer" { capabilities = ["update"] }
    path "sys/step-down" { capabilities = ["update", "sudo"] }`,
};

/** The access of a cluster's administrator. */
export interface Administrator {
  readonly root: string;
  readonly call: (method: string, path: string, json?: unknown) => Promise<unknown>;
  readonly createToken: (...names: readonly (keyof typeof policies)[]) => Promise<string>;
}

/** Counts the voters in the active member's configuration, through any member. */
export async function countVoters(address: string, token: string): Promise<number> {
  const answer = await request('GET', api(address, 'sys/storage/raft/configuration'), {
    'X-Vault-Token': token,
  });
  return configuration.parse(answer).data.config.servers.filter(({ voter }) => voter).length;
}

/** Initializes a cluster through one member, waits for three voters, and creates the policies and the application's mount. */
export async function initializeVault(address: string): Promise<Administrator> {
  await onceUp('Vault', () => request('GET', api(address, 'sys/init'), {}));
  const body = JSON.stringify({ recovery_shares: 1, recovery_threshold: 1 });
  const answer = await fetch(api(address, 'sys/init'), { method: 'PUT', body });
  const root = z.object({ root_token: z.string() }).parse(await answer.json()).root_token;
  const call: Administrator['call'] = (method, path, json) =>
    request(method, api(address, path), { 'X-Vault-Token': root }, json);
  await onceUp('three voters', async () => z.literal(3).parse(await countVoters(address, root)));
  await call('POST', 'sys/mounts/shop', { type: 'kv' });
  for (const [name, policy] of Object.entries(policies))
    await call('PUT', `sys/policies/acl/${name}`, { policy });
  return {
    root,
    call,
    createToken: async (...names) =>
      created.parse(await call('POST', 'auth/token/create', { policies: names })).auth.client_token,
  };
}
