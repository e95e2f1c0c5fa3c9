import { expectReasons } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { z } from 'zod';
import {
  expectPauseMeasured,
  expectUnhealthyWithoutQuorum,
  moultWith,
  onceUp,
  request,
  say,
  upgradeUnderTraffic,
} from './described/described-cluster.js';
import { OwnersCluster } from './owners-cluster.js';
import { type Client, OwnersTraffic } from './owners-traffic.js';

const variable = z.object({ Items: z.object({ value: z.string() }) }).nullable();
const api = (address: string, path: string): string => `http://${address}:4646/v1/${path}`;

const client: Client = {
  write: async (address, key, token) => {
    await request(
      'PUT',
      api(address, `var/${key}`),
      { 'X-Nomad-Token': token },
      { Items: { value: btoa(key) } },
    );
  },
  read: async (address, key, token) =>
    variable.parse(await request('GET', api(address, `var/${key}?stale`), { 'X-Nomad-Token': token }))?.Items
      .value ?? null,
};

test('Nomad servers with ACLs are checked, adopted and upgraded from 1.9 to 1.11', async () => {
  await using owner = await OwnersCluster.make('nomad', say);
  const { token } = owner;
  const addresses = Object.values(await owner.nodes()).map(({ address }) => address);
  const call = (path: string, body: unknown) =>
    request('PUT', api(addresses[0] ?? '', path), { 'X-Nomad-Token': token }, body);
  await onceUp('a leader', () => request('GET', api(addresses[0] ?? '', 'agent/health'), {}));
  await call('acl/bootstrap', { BootstrapSecret: token });
  await using application = new OwnersTraffic(client, addresses, token);
  const moult = moultWith(owner, { NOMAD_TOKEN: token });
  const machines = '--tag Role=nomad --reached-at private';

  await call('operator/autopilot/configuration', {
    CleanupDeadServers: true,
    LastContactThreshold: '200ms',
    MaxTrailingLogs: 250,
    ServerStabilizationTime: '10s',
  });
  const checked = await moult(`service check nomad ${machines}`, 4);
  say(checked.data);
  expectReasons(checked, ['unsafe-setting']);
  expect(checked.data.match(/pilot\.CleanupDeadServers/g)).toHaveLength(3);
  const [, line = ''] = /on a server .* NOMAD_TOKEN, run (nomad operator [\w =-]+)/.exec(checked.data) ?? [];
  const [node = ''] = Object.keys(await owner.nodes());
  await owner.onNodes(`PATH=/opt/conda/bin NOMAD_TOKEN=${token} ${line}`, [node]);

  await moult(`adopt own ${machines} --terraform ignores-ami --yes`);
  expectPauseMeasured(
    await upgradeUnderTraffic(moult, application, { image: owner.images.v2, version: '1.11.3' }),
  );
  expectReasons(await moult('cluster rollback own', 4), ['no-way-back']);
  await expectUnhealthyWithoutQuorum(owner, moult, { units: 'nomad', electionTimeoutMs: 2_000 });
}, 2_400_000);
