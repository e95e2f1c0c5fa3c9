import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { allows, type EvaluatedPolicy } from '@moult/aws/internal';
import { synthesiseCluster } from '@moult/cluster-stack';
import type { ClusterSpec } from '@moult/cluster-stack/internal';
import { beforeEach, expect, test } from 'vitest';
import { recordedSession } from '../../testing/recorded-session.js';
import { description } from '../../testing/test-session.js';
import { chooseSpec } from './choose-spec.js';

/** The text of the inline policy of a cluster's role. */
function synthesisePolicy(spec: ClusterSpec): string {
  const folder = mkdtempSync(join(tmpdir(), 'moult-role-'));
  try {
    const text = readFileSync(join(synthesiseCluster(spec, folder), 'cdk.tf.json'), 'utf8');
    const { resource } = JSON.parse(text) as { resource: Record<string, Record<string, { policy: string }>> };
    return Object.values(resource['aws_iam_role_policy'] ?? {})[0]?.policy ?? '';
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Parses the role's policy, in which IAM also accepts a single action or resource instead of a list. */
function parsePolicy(): EvaluatedPolicy {
  return JSON.parse(text ?? '', (key, value: unknown) =>
    key === 'Action' || key === 'Resource' ? [value].flat() : value,
  ) as EvaluatedPolicy;
}

const owner = '222222222222';
let text: string | undefined;

// The synthesis is slow, so all tests share one.
beforeEach(async () => {
  const { session } = recordedSession();
  const config = { ...session.config, stateBucketOwner: owner };
  const existing = { ...description, archiveAccess: true } as const;
  text ??= synthesisePolicy((await chooseSpec({ ...session, config, stateBucket: 'state' }, existing)).spec);
});

/** AmazonSSMManagedInstanceCore allows GetParameter and GetParameters on every resource, and AmazonSSMReadOnlyAccess every read. */
const managed = { Sid: 'Agent', Effect: 'Allow', Action: ['ssm:Get*'], Resource: ['*'] } as const;

function mayRead(action: string, name: string, region = description.region): boolean {
  const role = parsePolicy();
  const resource = `arn:aws:ssm:${region}:123456789012:parameter${name}`;
  return allows({ ...role, Statement: [...role.Statement, managed] }, { action: `ssm:${action}`, resource });
}

test.each([
  '/moult/staging/consul/gossip-key',
  '/moult/prod/etcd/ca',
  '/moult/prod/consul-2/ca',
  '/moult/prod/consul-access/ca-key',
  '/moult/prod/consul-access-backups/key-1',
  '/moult/prod/kafka/secret-of-outputs',
])('a node cannot read %s, even with a managed policy attached', (name) => {
  for (const action of ['GetParameter', 'GetParameters', 'GetParameterHistory'])
    expect(mayRead(action, name), action).toBe(false);
});

test('a node cannot read the cluster of the same name in another region', () => {
  expect(mayRead('GetParameter', '/moult/prod/consul/ca', 'us-west-2')).toBe(false);
});

test.each(['', '/', '/moult', '/moult/', '/moult/prod', '/moult/prod/', '/moult/prod/etcd'])(
  'a node cannot read the path "%s", whose recursive listing ignores a denial of its children',
  (path) => expect(mayRead('GetParametersByPath', path)).toBe(false),
);

test.each([
  ['GetParameters', '/moult/prod/consul/ca'],
  ['GetParametersByPath', '/moult/prod/consul'],
  ['GetParameter', '/moult/prod/etcd-outputs/addresses'],
  ['GetParametersByPath', '/moult/staging/etcd-outputs'],
  ['GetParameter', '/AmazonCloudWatch-linux'],
  ['GetParameter', '/datadog/api-key'],
  ['GetParameter', '/metrics/token'],
  ['GetParametersByPath', '/monitoring'],
])('a node may still call %s for %s', (action, name) => {
  expect(mayRead(action, name)).toBe(true);
});

test("a node's archive is only in a bucket of the expected owner", () => {
  const resource = 'arn:aws:s3:::state/moult/prod/consul/archive/wal';
  const mayWrite = (account: string) =>
    allows(parsePolicy(), { action: 's3:PutObject', resource, context: { 'aws:ResourceAccount': account } });
  expect([mayWrite(owner), mayWrite('333333333333')]).toEqual([true, false]);
});

test("the policy leaves a third of IAM's 10,240 characters to the role's other inline policies", () => {
  expect(text?.length).toBeLessThan(6_800);
});
