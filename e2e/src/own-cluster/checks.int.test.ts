import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CloudWatchClient, PutMetricAlarmCommand, SetAlarmStateCommand } from '@aws-sdk/client-cloudwatch';
import { DescribeInstancesCommand } from '@aws-sdk/client-ec2';
import { listClusterInstances } from '@moult/aws/internal';
import { etcd } from '@moult/etcd-probe/service';
import { createBuildSubnet, Laboratory } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { terraformVariables } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

const hour = 3_600_000;
const values = new Map([['orders/1', 'paid']]);
const clock = (ms: number): string => new Date(Date.now() + ms).toISOString().slice(11, 16);

function definition(version: string, opensInMs: number): string {
  const events = ['run-start', 'before-node', 'after-node', 'run-halt', 'run-end'];
  const checks = {
    hooks: [{ name: 'log', on: events, command: ['sh', '-c', 'cat >> events.jsonl'] }],
    approval: 'canary',
    alarms: { names: ['orders-errors'], watchSeconds: 1, rollback: true },
    maintenance: {
      timeZone: 'UTC',
      windows: [{ start: clock(opensInMs), end: clock(opensInMs + 4 * hour) }],
    },
  };
  const cluster = {
    name: 'orders',
    service: { name: 'etcd', version },
    volume: { sizeGiB: 1 },
    rollout: { bakeMs: 10_000, canaryBakeMs: 10_000, pollMs: 500 },
    environments: { dev: { checks } },
  };
  return `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(cluster)});\n`;
}

test('an upgrade with a window, hooks, approval and an alarm pauses, rolls back, and completes', async () => {
  await using team = await TeamFolder.withCheckout();
  await using lab = await Laboratory.open(etcd, 3);
  team.variables = { ...lab.env('dev'), ...terraformVariables(), MOULT_HOME: '' };
  const { endpoint, region, credentials } = lab.cloud;
  const cloudWatch = new CloudWatchClient({ endpoint, region, credentials });
  const AlarmName = 'orders-errors';
  const setAlarm = (StateValue: 'ALARM' | 'OK') =>
    cloudWatch.send(new SetAlarmStateCommand({ AlarmName, StateValue, StateReason: 'set by the test' }));
  const images = async () =>
    (await listClusterInstances(lab.clients.ec2Reads, { environment: 'dev', cluster: 'orders' })).map(
      ({ image }) => image,
    );
  const build = `build --subnet ${await createBuildSubnet(lab.clients.ec2)}`;

  // Configure a maintenance window that is closed and a CloudWatch alarm that does not exist. Neither may delay the cluster's creation.
  await team.write('moult.config.ts', definition('3.5.16', 6 * hour));
  await team.moult(build);
  await team.moult('apply dev --yes');
  {
    await using opened = await lab.openForObservation('dev', 'orders');
    await clusterValues(etcd, opened.reach).write(values);
  }
  const [old] = await images();
  // Count an instance of the new image as upgraded only once it has a data volume, because the next node's replacement may already be
  // running.
  const upgraded = async () => {
    const { Reservations = [] } = await lab.clients.ec2Reads.send(new DescribeInstancesCommand({}));
    return Reservations.flatMap(({ Instances = [] }) => Instances).filter(
      ({ ImageId, BlockDeviceMappings = [] }) => ImageId !== old && BlockDeviceMappings.length > 1,
    ).length;
  };
  expect(await team.moult('policy dev')).toContain('cloudwatch:DescribeAlarms');

  await team.write('moult.config.ts', definition('3.5.30', 6 * hour));
  await team.moult(build);
  expect(await team.moult('apply dev --yes', 3)).toMatch(/maintenance[^]*reason: paused-by-check/);
  await team.write('moult.config.ts', definition('3.5.30', -hour));
  expect(await team.moult('resume dev --because open', 3)).toMatch(
    /orders-errors[^]*reason: paused-by-check/,
  );
  expect(await upgraded()).toBe(0);

  await cloudWatch.send(
    new PutMetricAlarmCommand({
      AlarmName,
      Namespace: 'orders',
      MetricName: 'errors',
      Statistic: 'Sum',
      Period: 60,
      EvaluationPeriods: 1,
      Threshold: 5,
      ComparisonOperator: 'GreaterThanThreshold',
    }),
  );
  await setAlarm('OK');
  expect(await team.moult('resume dev --because created', 3)).toContain('reason: approval-required');
  expect(await upgraded()).toBe(1);
  await setAlarm('ALARM');
  expect(await team.moult('resume dev --because approved', 3)).toContain('reason: rolled-back');
  expect(await images()).toEqual([old, old, old]);

  await setAlarm('OK');
  await team.write('events.jsonl', '');
  expect(await team.moult('apply dev --yes', 3)).toContain('reason: approval-required');
  const said = await team.moult('resume dev --because CHG-1');
  expect(await upgraded()).toBe(3);
  await using opened = await lab.openForObservation('dev', 'orders');
  expect(await clusterValues(etcd, opened.reach).missing(values)).toEqual([]);

  const events = (await readFile(join(team.path, 'events.jsonl'), 'utf8')).match(/(?<="event":")[\w-]+/g);
  const node = ['before-node', 'after-node'];
  expect(events).toEqual(['run-start', ...node, 'run-halt', ...node, ...node, 'run-end']);
  const page = await readFile(join(team.path, /\.moult\/\S+\.html/.exec(said)?.[0] ?? ''), 'utf8');
  for (const text of ['maintenance', 'orders-errors', 'hook log', 'approval', 'CHG-1'])
    expect(page).toContain(text);
}, 1_800_000);
