import { setTimeout as sleep } from 'node:timers/promises';
import { DescribeInstancesCommand, type Instance } from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { healthyVersions, moultWith, request, say } from './described/described-cluster.js';
import { OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';
import { api, client, countVoters, initializeVault } from './vault/vault-cluster.js';

async function listInstances({ place }: OwnersCluster): Promise<readonly Instance[]> {
  const Filters = [
    { Name: 'tag:Role', Values: ['vault'] },
    { Name: 'instance-state-name', Values: ['running'] },
  ];
  const { Reservations = [] } = await place.clients.ec2Reads.send(new DescribeInstancesCommand({ Filters }));
  return Reservations.flatMap(({ Instances = [] }) => Instances);
}

const addressesOf = (instances: readonly Instance[]): string[] =>
  instances.flatMap(({ PrivateIpAddress }) => PrivateIpAddress ?? []);

/** Counts the voters twice a second. Like a load balancer, it also keeps `addresses` up to date with the running instances. */
function startSampler(
  owner: OwnersCluster,
  addresses: string[],
  token: string,
): AsyncDisposable & { readonly counts: readonly number[] } {
  const counts: number[] = [];
  const stop = new AbortController();
  const sampling = (async () => {
    while (!stop.signal.aborted) {
      addresses.splice(0, Infinity, ...addressesOf(await listInstances(owner)));
      // No member answers during an election.
      const count = await Promise.any(addresses.map((address) => countVoters(address, token))).catch(
        () => null,
      );
      if (count !== null) counts.push(count);
      await sleep(500);
    }
  })();
  return {
    counts,
    [Symbol.asyncDispose]: () => {
      stop.abort();
      return sampling;
    },
  };
}

test('Vault with dead-server cleanup keeps its secrets while its group replaces every instance, from 1.21 to 2.0', async () => {
  await using owner = await OwnersCluster.make('vault-group', say);
  const old = await listInstances(owner);
  const addresses = addressesOf(old);
  const { root, call, createToken } = await initializeVault(addresses[0] ?? '');
  const cleanup = { cleanup_dead_servers: true, dead_server_last_contact_threshold: '1m0s', min_quorum: 3 };
  await call('POST', 'sys/storage/raft/autopilot/configuration', cleanup);
  const secrets = Array.from({ length: 100 }, (_, at) => `before-${String(at)}`);
  for (const key of secrets) await client.write(addresses[0] ?? '', key, root);
  const moult = moultWith(owner, { VAULT_TOKEN: await createToken('raft', 'needs', 'group') });
  const reader = moultWith(owner, { VAULT_TOKEN: await createToken('raft', 'needs') });
  await moult('adopt own --tag Role=vault --reached-at private --terraform none --yes');

  await owner.keep('image.auto.tfvars', `image = "${owner.images.v2}"\n`);
  await owner.terraform('apply', '-input=false', '-auto-approve');
  const upgrade = 'cluster upgrade own --template-version 2 --service-version 2.0.1';
  expect((await reader(upgrade, 4)).said).toContain('sys/storage/raft/remove-peer');

  await using sampler = startSampler(owner, addresses, root);
  await using application = new OwnersTraffic(client, addresses, root);
  await moult(upgrade);
  await sampler[Symbol.asyncDispose]();

  // The sampler has seen each of the three successors vote beside its predecessor, and never fewer than three voters.
  expect(sampler.counts.filter((count, at, all) => count !== all[at - 1])).toEqual([3, 4, 3, 4, 3, 4, 3]);
  expect(application.writes).toBeGreaterThan(100);
  expect(await application.lost()).toEqual([]);
  say(
    `${String(application.writes)} acknowledged writes, none lost; ${String(sampler.counts.length)} samples`,
  );
  const [address = ''] = addresses;
  for (const key of secrets) expect(await client.read(address, key, root)).toBe(btoa(key));
  const autopilot = api(address, 'sys/storage/raft/autopilot/configuration');
  expect(await request('GET', autopilot, { 'X-Vault-Token': root })).toMatchObject({ data: cleanup });

  const instances = await listInstances(owner);
  expect(instances.map(({ ImageId }) => ImageId)).toEqual(old.map(() => owner.images.v2));
  expect(new Set([...old, ...instances].map(({ InstanceId }) => InstanceId)).size).toBe(6);
  expect(await healthyVersions(moult)).toEqual(['2.0.1', '2.0.1', '2.0.1']);
  await owner.terraform('apply', '-refresh-only', '-input=false', '-auto-approve');
  expect(JSON.parse(await owner.terraform('output', '-json', 'group'))).toEqual({
    sizes: [3, 3, 3],
    suspended: [],
  });
}, 2_400_000);
