import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  CreateSubnetCommand,
  CreateVpcCommand,
  DescribeVpcsCommand,
  EC2Client,
  RunInstancesCommand,
} from '@aws-sdk/client-ec2';
import { expect } from 'vitest';
import { baseImageId } from '../../base-image.js';
import { defaultRegistryDir } from '../../machines/registry.js';

/** The path of the compiled CLI entry point. */
export const main: string = fileURLToPath(new URL('../../../dist/main.js', import.meta.url));

/** A running command and its output so far. */
export interface Started {
  readonly child: ChildProcess;
  readonly text: { out: string; err: string };
  readonly ended: Promise<[number | null, NodeJS.Signals | null]>;
}

/** All started commands, so that a failed test cannot leave a cloud and its containers running. */
const started: Started[] = [];

/** Runs the command. */
export function start(...args: readonly string[]): Started {
  return follow(spawn(process.execPath, [main, ...args], { stdio: ['ignore', 'pipe', 'pipe'] }));
}

/** Captures a process's output and registers it to be stopped after the test. */
export function follow(child: ChildProcess): Started {
  const text = { out: '', err: '' };
  child.stdout?.on('data', (chunk: Buffer) => (text.out += chunk.toString()));
  child.stderr?.on('data', (chunk: Buffer) => (text.err += chunk.toString()));
  const command = { child, text, ended: once(child, 'exit') as Started['ended'] };
  started.push(command);
  return command;
}

/** Interrupts every started command and waits for its cleanup. */
export async function endAll(): Promise<void> {
  for (const { child, ended } of started.splice(0)) {
    if (child.exitCode === null && child.signalCode === null) child.kill('SIGINT');
    await ended;
  }
}

/** Runs the command to completion and returns its output. */
export async function finished(...args: readonly string[]): Promise<Started['text']> {
  const { text, ended } = start(...args);
  await ended;
  return text;
}

/** Waits until `up` has reported readiness on both stdout and stderr, which may arrive in any order. */
export async function isUp(text: Started['text']): Promise<void> {
  await expect.poll(() => text.err, { timeout: 120_000 }).toContain('Ctrl-C ends it');
  await expect.poll(() => text.out).toContain('export AWS_DEFAULT_REGION=');
}

/** Extracts the cloud id from the output of `up`. */
export function cloudIdIn(text: string): string {
  return /Cloud (\S+),/.exec(text)?.[1] ?? 'no cloud';
}

/** Returns the state directory of a cloud that `up` started. */
export function stateDirOf(cloudId: string): string {
  return join(defaultRegistryDir, 'state', cloudId);
}

/** Creates an EC2 client using only the exports that `up` printed. */
export function clientOf(printed: string): { env: Partial<Record<string, string>>; ec2: EC2Client } {
  const env: Partial<Record<string, string>> = Object.fromEntries(
    [...printed.matchAll(/^export (\w+)='(.*)'\r?$/gm)].map(([, name = '', value = '']) => [name, value]),
  );
  const ec2 = new EC2Client({
    endpoint: env['AWS_ENDPOINT_URL'] ?? '',
    region: env['AWS_REGION'] ?? '',
    credentials: {
      accessKeyId: env['AWS_ACCESS_KEY_ID'] ?? '',
      secretAccessKey: env['AWS_SECRET_ACCESS_KEY'] ?? '',
    },
  });
  return { env, ec2 };
}

/** Lists the VPC ids, from which the bridge names are derived. */
export async function vpcIdsOf(ec2: EC2Client): Promise<string[]> {
  const { Vpcs = [] } = await ec2.send(new DescribeVpcsCommand({}));
  return Vpcs.map(({ VpcId = '' }) => VpcId);
}

/** Launches an instance with a data volume in a new VPC and returns its id. */
export async function oneMachine(ec2: EC2Client, CidrBlock: string): Promise<string> {
  const { Vpc } = await ec2.send(new CreateVpcCommand({ CidrBlock }));
  const { Subnet } = await ec2.send(new CreateSubnetCommand({ VpcId: Vpc?.VpcId, CidrBlock }));
  const run = await ec2.send(
    new RunInstancesCommand({
      ImageId: baseImageId,
      InstanceType: 't3.micro',
      MinCount: 1,
      MaxCount: 1,
      SubnetId: Subnet?.SubnetId,
      BlockDeviceMappings: [{ DeviceName: '/dev/sdf', Ebs: { VolumeSize: 1 } }],
    }),
  );
  return run.Instances?.[0]?.InstanceId ?? '';
}
