import { randomUUID } from 'node:crypto';
import { connect } from 'node:net';
import { pollUntil } from '@moult/member-fixture';
import type { ClusterConnection, ConfiguredSettings, SettingOverride } from '@moult/service';
import { expect, test } from 'vitest';
import { Cluster } from '../test-support/cluster.js';
import { consul } from './index.js';

const extra = `autopilot { max_trailing_logs = 500, server_stabilization_time = "1000ms", cleanup_dead_servers = true }
connect { enabled = true, ca_config { leaf_cert_ttl = "96h" } }
config_entries { bootstrap = [
  { kind = "proxy-defaults", name = "global", config { protocol = "http" } },
  { kind = "service-defaults", name = "web", protocol = "grpc" }
] }`;

const service = {
  'autopilot.max_trailing_logs': 500,
  autopilot: { server_stabilization_time: '1000ms', cleanup_dead_servers: true },
  connect: [{ enabled: true, ca_config: { leaf_cert_ttl: '96h' } }],
  config_entries: {
    bootstrap: [
      { kind: 'proxy-defaults', name: 'global', config: { protocol: 'http' } },
      { Kind: 'service-defaults', Name: 'web', Protocol: 'grpc' },
    ],
  },
};

test("the cluster's stored values are compared with those that it was created with", async () => {
  const token = randomUUID();
  await using cluster = await Cluster.start({ size: 1, token, extra });
  const { address } = cluster.member('consul-1').spec;
  const connection = {
    forward: (_: string, port: number) => Promise.resolve(() => Promise.resolve(connect(port, address))),
    operatorOnly: () => Promise.resolve(new Map([['management-token', token]])),
  } as unknown as ClusterConnection;
  const read = async (settings: ConfiguredSettings): Promise<readonly SettingOverride[]> => {
    const defined = { service: settings, cluster: {} };
    const sources = (consul.overrides ?? []).filter((source) => source.canOverride?.(defined));
    const found = await Promise.all(sources.map((source) => source.read(connection, 'consul-1', defined)));
    return found.flatMap((one) => one ?? []);
  };
  const send = async (method: string, path: string, body?: object): Promise<object> => {
    const request = { method, headers: { 'x-consul-token': token }, body: JSON.stringify(body) };
    const response = await fetch(`http://${address}:8500/v1/${path}`, request);
    const text = await response.text();
    expect(response.status, text).toBe(200);
    return JSON.parse(text || '{}') as object;
  };
  expect(await pollUntil("the cluster's CA", () => read(service).catch(() => null))).toEqual([]);

  const autopilot = 'operator/autopilot/configuration';
  await send('PUT', autopilot, {
    ...(await send('GET', autopilot)),
    MaxTrailingLogs: 9,
    CleanupDeadServers: false,
  });
  await send('PUT', 'connect/ca/configuration', {
    Provider: 'consul',
    Config: { LeafCertTTL: '48h', IntermediateCertTTL: '8760h' },
  });
  await send('PUT', 'config', { Kind: 'service-defaults', Name: 'web', Protocol: 'http' });
  await send('DELETE', 'config/proxy-defaults/global');
  expect(await read(service)).toMatchObject([
    { setting: 'autopilot.max_trailing_logs', value: '9', configured: '500' },
    { setting: 'autopilot.cleanup_dead_servers', remedy: expect.stringContaining('A run changes') as string },
    { setting: 'connect.ca_config.leaf_cert_ttl', value: '48h', configured: '96h' },
    { setting: 'config_entries.bootstrap.proxy-defaults.global', value: 'deleted' },
    { setting: 'config_entries.bootstrap.service-defaults.web.Protocol', value: 'http', configured: 'grpc' },
  ]);
  expect(await read({ log_level: 'debug' })).toEqual([]);
});
