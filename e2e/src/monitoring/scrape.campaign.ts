import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { imageStore, Laboratory } from '@moult/laboratory';
import { execa } from 'execa';
import { expect, test, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { DescribedCluster, locateShipped } from '../described/described-cluster.js';
import { slowly } from '../own-cluster/archiving-cluster.js';
import { loadService } from '../own-cluster/load-service.js';
import { defineSmallCluster } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { prometheusExamples, startPrometheus } from './prometheus.js';

vi.setConfig({ testTimeout: 1_200_000 });

const guide = await readFile(join(prometheusExamples, '../../../docs/guides/scrape-metrics.md'), 'utf8');

const shipped = z.object({
  rule_files: z.array(z.string()),
  scrape_configs: z.array(
    z.looseObject({ job_name: z.string(), ec2_sd_configs: z.tuple([z.looseObject({})]) }),
  ),
});

/** The host of a local cloud is in the cluster's VPC. */
const openPort = (port: number) =>
  `monitoring: { ports: [{ port: ${String(port)}, from: ['10.0.0.0/8'] }] },`;

/** Keeps the shipped job of one service, points its discovery at the local cloud, and shortens the waits. */
async function writeConfiguration(team: TeamFolder, lab: Laboratory): Promise<string> {
  const read = (name: string) => readFile(join(prometheusExamples, name), 'utf8');
  const all = shipped.parse(parse((await read('prometheus.yml')).replaceAll('[prod]', '[dev]')));
  const env = lab.env('dev');
  // With an endpoint, a region and keys, discovery contacts neither AWS nor a metadata service.
  const [endpoint, region, access_key, secret_key] = [
    'ENDPOINT_URL',
    'REGION',
    'ACCESS_KEY_ID',
    'SECRET_ACCESS_KEY',
  ].map((name) => z.string().min(1).parse(env[`AWS_${name}`]));
  const scrape_configs = all.scrape_configs
    .filter((job) => job.job_name === `moult-${lab.service.name}`)
    .map((job) => ({
      ...job,
      ec2_sd_configs: [{ ...job.ec2_sd_configs[0], endpoint, region, access_key, secret_key }],
    }));
  const global = { scrape_interval: '5s', evaluation_interval: '5s' };
  await team.write('prometheus.yml', stringify({ ...all, global, scrape_configs }));
  await team.write('alerts.yml', (await read('alerts.yml')).replace('for: 5m', 'for: 10s'));
  return join(team.path, 'prometheus.yml');
}

/** Expects every member to export a metric of its service, and an alert for the one member that is then stopped. */
async function expectScrapeAndAlert(team: TeamFolder, lab: Laboratory, metric: string): Promise<void> {
  const { name } = lab.service;
  await using prometheus = await startPrometheus(await writeConfiguration(team, lab), '127.0.126.1:9090');
  const nodes = [1, 2, 3].map((number) => `${name}-${String(number)}`);
  const selector = `group by (node) (${metric}{environment="dev",cluster="${name}"})`;
  const observe = async () => [await prometheus.listNodes(selector), await prometheus.listErrors()];
  await expect.poll(observe, { ...slowly, timeout: 60_000 }).toEqual([nodes, ['', '', '']]);
  const listAlerted = () => prometheus.listNodes('ALERTS{alertname="MoultMemberDown",alertstate="firing"}');
  expect(await listAlerted()).toEqual([]);
  await lab.root(`${name}-2`, `systemctl stop ${name}`);
  await expect.poll(listAlerted, slowly).toEqual([`${name}-2`]);
}

test.each([
  { name: 'etcd', port: 2381, metric: 'etcd_server_has_leader' },
  { name: 'postgres', port: 8008, metric: 'patroni_postgres_running' },
  {
    name: 'consul',
    port: 8501,
    metric: 'consul_runtime_num_goroutines',
    settings: { telemetry: { prometheus_retention_time: '60s', disable_hostname: true } },
  },
])('Prometheus scrapes $name, and alerts for a stopped member', async ({ name, port, metric, settings }) => {
  await using team = await TeamFolder.withCheckout();
  await using lab = await Laboratory.open(await loadService(name), 3, [], { imageStore });
  await defineSmallCluster(team, lab, { name, settings });
  await team.edit('"volume":', `${openPort(port)} "volume":`);
  await team.moult('apply dev --yes');
  // etcd's metrics need no login, so the option is refused.
  await team.moult(`access dev issue prometheus --monitoring --out ${name}`, name === 'etcd' ? 1 : 0);
  await expectScrapeAndAlert(team, lab, metric);
});

test('Prometheus scrapes kafka through the JMX exporter, and alerts for a stopped member', async () => {
  await using team = await TeamFolder.withCheckout();
  const kafka = { name: 'kafka', path: locateShipped('kafka'), version: '4.1.0' };
  await using cluster = await DescribedCluster.define(team, kafka);
  for (const name of ['jvm.options', 'jmx-exporter.yml'])
    await cp(join(prometheusExamples, name), join(team.path, name));
  const [download = ''] = /^mvn .+$/m.exec(guide) ?? [];
  await execa('sh', ['-c', download], { cwd: team.path });
  const [image = ''] = /^image: \{.+?^\},$/ms.exec(guide) ?? [];
  await team.edit('nodes: 3,', `nodes: 3, ${image} ${openPort(9404)}`);
  await cluster.build();
  await team.moult('apply dev --yes');
  await expectScrapeAndAlert(team, cluster.lab, 'kafka_server_replicamanager_value');
});
