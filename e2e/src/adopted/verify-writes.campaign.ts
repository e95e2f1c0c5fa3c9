import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { expectReason, killsAround } from '@moult/laboratory';
import { openCloud } from '@moult/rehearsal';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { onceUp, request, say } from './described/described-cluster.js';
import { type Ended, OwnersCluster } from './owners-cluster.js';

const prefix = 'moult/verify-writes/';
const adopt = (name: string, service: string): string =>
  `adopt ${name} --tag Role=${service} --reached-at private --terraform ignores-ami --yes`;

function createMoult(owner: OwnersCluster, variables: Readonly<Record<string, string>> = {}) {
  return async (line: string, expected = 0): Promise<Ended> => {
    const ended = await owner.moult(line.split(' '), say, variables);
    expect(ended.code, ended.said).toBe(expected);
    return ended;
  };
}

function expectPass({ said }: Ended): void {
  expect(said).toMatch(/^0 of [\d,]+ acknowledged writes lost$/m);
  expect(said).toMatch(/^PASSED$/m);
}

async function findAddress(owner: OwnersCluster): Promise<string> {
  return Object.values(await owner.nodes())[0]?.address ?? '';
}

async function adoptEtcd(owner: OwnersCluster, name: string): Promise<void> {
  await owner.onNodes(`until etcdctl put ${prefix}mine own; do sleep 1; done`);
  await createMoult(owner)(adopt(name, 'etcd'));
}

async function listEtcdKeys(owner: OwnersCluster): Promise<readonly string[]> {
  return (await owner.onNodes(`etcdctl get --prefix --keys-only ${prefix}`, ['etcd-a']))
    .split('\n')
    .filter(Boolean);
}

test("etcd: staging's verified upgrade is production's rehearsal, and a planted lost write fails", async () => {
  await using cloud = await openCloud({
    cloud: 'local',
    latency: 'fast',
    seed: 24,
    region: 'us-east-1',
    say,
  });
  let record: string;
  {
    await using staging = await OwnersCluster.make('etcd', say, cloud);
    await adoptEtcd(staging, 'staging');
    const upgrade = `cluster upgrade staging --image ${staging.images.v2} --service-version 3.5.30`;
    const passed = await createMoult(staging)(`${upgrade} --verify-writes`);
    expectPass(passed);
    expect(await listEtcdKeys(staging)).toEqual([`${prefix}mine`]);
    record = await readFile(/^record: (.+)$/m.exec(passed.said)?.[1] ?? '', 'utf8');
  }

  await using production = await OwnersCluster.make('etcd', say, cloud);
  const moult = createMoult(production);
  const definition = {
    name: 'legacy',
    service: { name: 'etcd', version: '3.5.30' },
    image: { id: production.images.v2 },
    environments: { prod: { adopted: 'kv', requireRehearsal: true } },
  };
  const text = `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(definition)});\n`;
  production.workingFolder = dirname(await production.keep('moult.config.ts', text));
  await adoptEtcd(production, 'kv');
  expectReason(await moult('apply prod --yes', 4), 'not-rehearsed');

  // Every node waits for the key, so the first that sees it deletes it.
  const lost = `${prefix}kept-007`;
  await production.onNodes(
    `systemd-run -q sh -c 'until etcdctl get ${lost} | grep -q .; do sleep 1; done; sleep 2; etcdctl del ${lost}'`,
  );
  const file = await production.keep('staging.json', record);
  const failed = await moult(`apply prod --yes --rehearsal ${file} --verify-writes`, 1);
  expectReason(failed, 'verification-failed');
  expect(failed.said).toContain(lost);
  expect(await listEtcdKeys(production)).toEqual([`${prefix}mine`]);
}, 1_800_000);

test('Consul: a token without write permission is refused, and a resume deletes the keys of a killed restart', async () => {
  await using owner = await OwnersCluster.make('consul', say);
  const moult = createMoult(owner);
  const address = await findAddress(owner);
  const call = (method: string, path: string, json?: unknown) =>
    request(method, `http://${address}:8500/v1/${path}`, { 'X-Consul-Token': owner.token }, json);
  await onceUp('Consul', () => call('PUT', `kv/${prefix}mine`, 'own'));
  const listKeys = () => onceUp('the keys', () => call('GET', `kv/${prefix}?keys`));
  await moult(adopt('kv', 'consul'));
  const restart = 'cluster restart kv --yes --verify-writes';

  await call('PUT', 'acl/policy', { Name: 'reader', Rules: 'key_prefix "" { policy = "read" }' });
  const token = z
    .object({ SecretID: z.string() })
    .parse(await call('PUT', 'acl/token', { Policies: [{ Name: 'reader' }] }));
  expectReason(
    await createMoult(owner, { CONSUL_HTTP_TOKEN: token.SecretID })(restart, 4),
    'test-write-refused',
  );

  expectPass(await moult(restart));
  expect(await listKeys()).toEqual([`${prefix}mine`]);

  const one = ['cluster', 'restart', 'kv', 'consul-b', '--yes'];
  for (const moment of killsAround('take-down', 'effect').slice(0, 1))
    await owner.killMoult([...one, '--verify-writes'], moment);
  expect(await listKeys()).toContain(`${prefix}kept-000`);
  await moult(one.join(' '));
  expect(await listKeys()).toEqual([`${prefix}mine`]);
}, 1_800_000);

test("Vault: a verified restart passes, and leaves the token's cubbyhole as it was", async () => {
  await using owner = await OwnersCluster.make('vault', say);
  const api = `http://${await findAddress(owner)}:8200/v1`;
  await onceUp('Vault', () => request('GET', `${api}/sys/init`, {}));
  const body = JSON.stringify({ recovery_shares: 1, recovery_threshold: 1 });
  const answer = await fetch(`${api}/sys/init`, { method: 'PUT', body });
  const root = z.object({ root_token: z.string() }).parse(await answer.json()).root_token;
  const call = (method: string, path: string, json?: unknown) =>
    request(method, `${api}/${path}`, { 'X-Vault-Token': root }, json);
  const servers = z.array(z.object({ voter: z.literal(true) })).length(3);
  const voters = z.object({ data: z.object({ config: z.object({ servers }) }) });
  await onceUp('three voters', async () => voters.parse(await call('GET', 'sys/storage/raft/configuration')));
  await call('PUT', `cubbyhole/${prefix}mine`, { value: 'own' });
  const moult = createMoult(owner, { VAULT_TOKEN: root });
  await moult(adopt('own', 'vault'));

  expectPass(await moult('cluster restart own --yes --verify-writes'));
  expect(await call('GET', `cubbyhole/${prefix}?list=true`)).toMatchObject({ data: { keys: ['mine'] } });
}, 1_800_000);
