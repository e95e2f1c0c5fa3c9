import { AttachRolePolicyCommand, CreatePolicyCommand } from '@aws-sdk/client-iam';
import { ensureBucket, listInstanceRoles } from '@moult/aws';
import { consulService } from '@moult/cli';
import { Laboratory, scripts } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Permissions } from './testing/permissions.js';

const { v1, v2 } = scripts.consul;

/** A life with its data kept and taken over again. Nothing is killed: what it asks of AWS is the same each time. */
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

/** Attaches a policy to the cluster's role, as the administrators of an account do: `destroy` has to take it off. */
async function attachPolicy(): Promise<void> {
  const { iam } = lab.clients;
  const Statement = [{ Effect: 'Allow', Action: 'logs:PutLogEvents', Resource: '*' }];
  const PolicyDocument = JSON.stringify({ Version: '2012-10-17', Statement });
  const { Policy } = await iam.send(new CreatePolicyCommand({ PolicyName: 'audit', PolicyDocument }));
  const [role] = await listInstanceRoles(iam);
  await iam.send(new AttachRolePolicyCommand({ RoleName: role?.name, PolicyArn: Policy?.Arn }));
}

test('the policy of an operator allows what was called, on these very things, and nothing that was not', async () => {
  // An account has its bucket before anybody works there: no operator makes one.
  await ensureBucket(lab.clients.s3, lab.bucket);
  // An operator types, and the log tells whose calls are whose.
  const permissions = await Permissions.watch(lab);
  for (const command of life) {
    if (command === life.at(-1)) await attachPolicy();
    const end = await lab.type(command);
    expect(end.code, end.said).toBe(0);
    await permissions.look();
  }
  const { data } = await lab.type([v2, 'policy']);
  expect(permissions.compare(data)).toEqual({ denied: [], missing: [], needless: [] });
  // The check can fail: who may do all this in another environment may do nothing here.
  const elsewhere = await lab.type([v2, 'policy'], { environment: 'other' });
  expect(permissions.compare(elsewhere.data).denied.length).toBeGreaterThan(100);
}, 900_000);
