import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import {
  CreateLaunchConfigurationCommand,
  DescribeLaunchConfigurationsCommand,
} from '@aws-sdk/client-auto-scaling';
import {
  CreateLaunchTemplateCommand,
  CreateVpcCommand,
  DescribeVpcsCommand,
  EC2Client,
} from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { removeLeftRuns } from './left-runs.js';
import { run, runKey } from './ledger.js';
import { makePlace } from './place.js';
import { nameAfterRun } from './remove-groups.js';
import { runName } from './run-name.js';
import { createGroup } from './scaling-group.js';
import { openTarget, type Target } from './target.js';
import { catchRefusal } from './wait.js';

// These tests run the command meant for a real AWS account against a local cloud with in-memory instances.

const other = runName({ started: Date.now(), pid: 1, host: 'laptop' });

/** Creates an untagged VPC and one of another run. Cleanup must not remove either. */
async function strangers({ region, endpoint, cloud }: Target): Promise<readonly string[]> {
  const client = new EC2Client({
    region,
    endpoint: endpoint ?? '',
    credentials: cloud?.credentials ?? (() => Promise.reject(new Error('none'))),
  });
  const tagged = [{ ResourceType: 'vpc' as const, Tags: [{ Key: runKey, Value: other }] }];
  const made = [
    await client.send(new CreateVpcCommand({ CidrBlock: '10.97.0.0/16' })),
    await client.send(new CreateVpcCommand({ CidrBlock: '10.98.0.0/16', TagSpecifications: tagged })),
  ];
  return made.flatMap(({ Vpc }) => Vpc?.VpcId ?? []).sort();
}

async function vpcs({ ec2 }: Target): Promise<readonly string[]> {
  const { Vpcs = [] } = await ec2.send(new DescribeVpcsCommand({}));
  return Vpcs.filter(({ IsDefault }) => IsDefault !== true)
    .flatMap(({ VpcId }) => VpcId ?? [])
    .sort();
}

async function conformance(target: Target, ...flags: readonly string[]) {
  const child = spawn(process.execPath, ['conformance.mjs', '--target', 'aws', ...flags], {
    cwd: join(import.meta.dirname, '../..'),
    env: {
      PATH: process.env['PATH'],
      HOME: process.env['HOME'],
      ...target.cloud?.env,
      MOULT_IMAGE: target.imageId,
      MOULT_RUNNER_CIDR: '10.0.0.1/32',
    },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const ended = once(child, 'exit') as Promise<[code: number | null]>;
  const [[code], out, err] = await Promise.all([ended, text(child.stdout), text(child.stderr)]);
  return { code, said: `${out}${err}` };
}

test("a killed run's resources are removed, including its groups and instances from a template, but no others", async () => {
  await using target = await openTarget('memory');
  const theirs = await strangers(target);
  const place = await makePlace(target, 64);
  const LaunchTemplateName = 'conformance-left';
  const LaunchTemplateData = { InstanceType: 't3.small' as const };
  await target.ec2.send(new CreateLaunchTemplateCommand({ LaunchTemplateName, LaunchTemplateData }));
  await place.runUp({ LaunchTemplate: { LaunchTemplateName } });
  const LaunchConfigurationName = nameAfterRun('left');
  const small = { ImageId: target.imageId, InstanceType: 't3.small' };
  for (const name of [LaunchConfigurationName, 'theirs'])
    await target.scaling.send(
      new CreateLaunchConfigurationCommand({ ...small, LaunchConfigurationName: name }),
    );
  const group = await createGroup(target, 'left', {
    LaunchConfigurationName,
    VPCZoneIdentifier: place.subnetId,
  });
  await group.waitFor('InService');
  expect(await vpcs(target)).toHaveLength(3);
  expect(await removeLeftRuns(target, (one) => runName(one) === run)).toEqual([run]);
  expect(await vpcs(target)).toEqual(theirs);
  expect(await group.describe()).toBeUndefined();
  const { LaunchConfigurations } = await target.scaling.send(new DescribeLaunchConfigurationsCommand({}));
  expect(LaunchConfigurations).toMatchObject([{ LaunchConfigurationName: 'theirs' }]);
  expect(await catchRefusal(place.run())).not.toBe('no error');
});

test('on AWS nothing is created before confirmation, and nothing is left after the tests', async () => {
  await using target = await openTarget('memory');
  const theirs = await strangers(target);
  const refused = await conformance(target);
  expect(refused.said).toMatch(/Estimate: .* hours and less than \$\d/);
  expect([refused.code, refused.said]).toEqual([1, expect.stringContaining('add --yes')]);
  expect(target.cloud?.calls({ action: ['RunInstances', 'CreateSecurityGroup'] })).toEqual([]);
  const agreed = await conformance(target, '--yes', 'src/conformance/counts');
  expect([agreed.code, agreed.said]).toEqual([0, expect.stringMatching(/3 passed/)]);
  expect(await vpcs(target)).toEqual(theirs);
});
