import { expectHalt, expectReason } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { z } from 'zod';
import {
  expectUnhealthyWithoutQuorum,
  moultWith,
  request,
  say,
  upgradeUnderTraffic,
} from './described/described-cluster.js';
import { OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';
import { api, client, initializeVault } from './vault/vault-cluster.js';

const auditFolder = '/var/log/vault audit';

/** Initializes the cluster, and returns its root token, one with the permissions that the guide lists, and one that can read only Raft's state. */
async function initialize(address: string): Promise<Record<'limited' | 'operator' | 'root', string>> {
  const { root, call, createToken } = await initializeVault(address);
  await call('PUT', 'sys/audit/file', { type: 'file', options: { file_path: `${auditFolder}/audit.log` } });
  return { root, operator: await createToken('raft', 'needs'), limited: await createToken('raft') };
}

test('Vault with KMS auto-unseal is adopted, halts at an image without its audit folder, and is upgraded from 1.21 to 2.0', async () => {
  await using owner = await OwnersCluster.make('vault', say);
  const createFolder = `install -d -o service '${auditFolder}'`;
  const corrected = await owner.derive(owner.images.v2, 'vault-audit', createFolder);
  await owner.onNodes(createFolder);
  const addresses = Object.values(await owner.nodes()).map(({ address }) => address);
  const { root, operator, limited } = await initialize(addresses[0] ?? '');
  await using application = new OwnersTraffic(client, addresses, root);
  const moult = moultWith(owner, { VAULT_TOKEN: operator });
  const adopt = 'adopt own --tag Role=vault --reached-at private --terraform ignores-ami --yes';

  expectReason(await moultWith(owner, {})(adopt, 4), 'not-let-in');
  const [node = ''] = Object.keys(await owner.nodes());
  const asRoot = `PATH=/opt/conda/bin VAULT_ADDR=http://${addresses[0] ?? ''}:8200 VAULT_TOKEN=${root}`;
  const enableCleanup = 'vault operator raft autopilot set-config -cleanup-dead-servers -min-quorum=3';
  await owner.onNodes(`${asRoot} ${enableCleanup}`, [node]);
  const unsafe = await moult('service check vault --tag Role=vault --reached-at private', 4);
  const [, line = ''] = /VAULT_ADDR .* VAULT_TOKEN, run (vault operator [\w =-]+)/.exec(unsafe.data) ?? [];
  await owner.onNodes(`${asRoot} ${line}`, [node]);
  await moult(adopt);
  const lacking = `own --image ${owner.images.v2} --service-version 2.0.1`;
  const planned = await moultWith(owner, { VAULT_TOKEN: limited })(`cluster plan ${lacking}`, 2);
  expect(planned.said).toContain('/v1/sys/audit');

  const halted = await moult(`cluster upgrade ${lacking}`, 3);
  expectHalt(halted, { step: 'prove', cause: 'check-failed', gate: 'image-fits-data' });
  expect(halted.said).toContain(`${auditFolder}/audit.log`);
  const health = z.object({ version: z.string(), standby: z.boolean() });
  const members = await Promise.all(
    addresses.map(async (one) =>
      health.parse(await request('GET', api(one, 'sys/health?standbyok=true'), {})),
    ),
  );
  expect(members.filter(({ version }) => version === '2.0.1')).toEqual([{ version: '2.0.1', standby: true }]);
  const writes = application.writes;
  await expect.poll(() => application.writes, { timeout: 30_000 }).toBeGreaterThan(writes);

  await moult('cluster abort own --because corrected', 3);
  await upgradeUnderTraffic(moult, application, { image: corrected, version: '2.0.1' });
  await expectUnhealthyWithoutQuorum(owner, moult, { units: 'vault', electionTimeoutMs: 12_000 });
}, 2_400_000);
