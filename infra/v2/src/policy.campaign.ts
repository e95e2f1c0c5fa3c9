import { AttachRolePolicyCommand, CreatePolicyCommand } from '@aws-sdk/client-iam';
import { ensureBucket, listInstanceRoles } from '@moult/aws/internal';
import { consulService } from '@moult/cli';
import { Laboratory, scripts } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { comparePolicy } from './testing/permissions.js';

const { v1, v2 } = scripts.consul;

/**
 * The commands of a cluster's life cycle, including a destroy that keeps the data and a create that reuses it. No command is killed, so the
 * AWS calls are repeatable.
 */
const life: readonly (readonly [string, ...string[]])[] = [
  [v1, 'create'],
  [v2, 'upgrade'],
  [v2, 'destroy', '--yes'],
  [v2, 'create'],
  [v2, 'destroy', '--yes', '--delete-data'],
];

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(consulService, Math.floor(Math.random() * 1_000));
}, 600_000);

afterAll(() => lab[Symbol.asyncDispose]());

/** Attaches a policy to the cluster's role, as an account's administrator might. `destroy` must detach it. */
async function attachPolicy(): Promise<void> {
  const { iam } = lab.clients;
  const Statement = [{ Effect: 'Allow', Action: 'logs:PutLogEvents', Resource: '*' }];
  const PolicyDocument = JSON.stringify({ Version: '2012-10-17', Statement });
  const { Policy } = await iam.send(new CreatePolicyCommand({ PolicyName: 'audit', PolicyDocument }));
  const [role] = await listInstanceRoles(iam);
  await iam.send(new AttachRolePolicyCommand({ RoleName: role?.name, PolicyArn: Policy?.Arn }));
}

test('the operator’s policy allows exactly the calls that were made, on the resources that they used', async () => {
  // Create the bucket before calls are recorded, because that belongs to the account's setup and not to an operator's permissions.
  await ensureBucket(lab.clients.s3, lab.bucket);
  // Run the commands with a separate key, so that the call log identifies their calls.
  const { accessKeyId, secretAccessKey } = lab.cloud.issueKey('operator');
  lab.keys = { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey };
  for (const command of life) {
    if (command === life.at(-1)) await attachPolicy();
    const end = await lab.type(command);
    expect(end.code, end.said).toBe(0);
  }
  const { data } = await lab.type([v2, 'policy']);
  expect(comparePolicy(lab, 'operator', data)).toEqual({ denied: [], needless: [] });
  // Negative control: the policy of another environment denies these calls.
  const elsewhere = await lab.type([v2, 'policy'], { environment: 'other' });
  expect(comparePolicy(lab, 'operator', elsewhere.data).denied.length).toBeGreaterThan(100);
}, 900_000);
