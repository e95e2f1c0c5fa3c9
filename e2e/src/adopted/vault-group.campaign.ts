import { expect, test } from 'vitest';
import { healthyVersions, moultWith, request, say } from './described/described-cluster.js';
import { OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';
import { api, client, countVoters, initializeVault } from './vault/vault-cluster.js';
import { listInstances, VoterSampler } from './voter-sampler.js';

test('Vault with dead-server cleanup keeps its secrets while its group replaces every instance, from 1.21 to 2.0', async () => {
  await using owner = await OwnersCluster.make('vault-group', say);
  const old = await listInstances(owner, 'vault');
  const first = old[0]?.PrivateIpAddress ?? '';
  const { root, call, createToken } = await initializeVault(first);
  const cleanup = { cleanup_dead_servers: true, dead_server_last_contact_threshold: '1m0s', min_quorum: 3 };
  await call('POST', 'sys/storage/raft/autopilot/configuration', cleanup);
  const secrets = Array.from({ length: 100 }, (_, at) => `before-${String(at)}`);
  for (const key of secrets) await client.write(first, key, root);
  const moult = moultWith(owner, { VAULT_TOKEN: await createToken('raft', 'needs', 'group') });
  const reader = moultWith(owner, { VAULT_TOKEN: await createToken('raft', 'needs') });
  await moult('adopt own --tag Role=vault --reached-at private --terraform none --yes');

  await owner.keep('image.auto.tfvars', `image = "${owner.images.v2}"\n`);
  await owner.terraform('apply', '-input=false', '-auto-approve');
  const upgrade = 'cluster upgrade own --template-version 2 --service-version 2.0.1';
  expect((await reader(upgrade, 4)).said).toContain('sys/storage/raft/remove-peer');

  await using sampler = new VoterSampler(owner, 'vault', (address) => countVoters(address, root));
  const { addresses } = sampler;
  await using application = new OwnersTraffic(client, addresses, root);
  await moult(upgrade);
  await sampler[Symbol.asyncDispose]();

  // The sampler has seen each of the three successors vote beside its predecessor, and never fewer than three voters.
  expect(sampler.takeCounts()).toEqual([3, 4, 3, 4, 3, 4, 3]);
  expect(application.writes).toBeGreaterThan(100);
  expect(await application.lost()).toEqual([]);
  say(`${String(application.writes)} acknowledged writes, none lost`);
  const [address = ''] = addresses;
  for (const key of secrets) expect(await client.read(address, key, root)).toBe(btoa(key));
  const autopilot = api(address, 'sys/storage/raft/autopilot/configuration');
  expect(await request('GET', autopilot, { 'X-Vault-Token': root })).toMatchObject({ data: cleanup });

  const instances = await listInstances(owner, 'vault');
  expect(instances.map(({ ImageId }) => ImageId)).toEqual(old.map(() => owner.images.v2));
  expect(new Set([...old, ...instances].map(({ InstanceId }) => InstanceId)).size).toBe(6);
  expect(await healthyVersions(moult)).toEqual(['2.0.1', '2.0.1', '2.0.1']);
  await owner.terraform('apply', '-refresh-only', '-input=false', '-auto-approve');
  expect(JSON.parse(await owner.terraform('output', '-json', 'group'))).toEqual({
    sizes: [3, 3, 3],
    suspended: [],
  });
}, 2_400_000);
