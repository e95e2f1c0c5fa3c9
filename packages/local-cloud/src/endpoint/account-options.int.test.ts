import {
  CreateSecurityGroupCommand,
  DescribeRegionsCommand,
  DescribeSubnetsCommand,
  DescribeVpcsCommand,
  EC2Client,
} from '@aws-sdk/client-ec2';
import { AssumeRoleCommand, AssumeRoleWithWebIdentityCommand, STSClient } from '@aws-sdk/client-sts';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { codeOf, startFaultyCloud, type FaultyCloud } from '../faults/testing/faulty-cloud.js';

let fixture: FaultyCloud;
beforeAll(async () => {
  fixture = await startFaultyCloud({ defaultVpc: false, sessionSeconds: 5 });
});
afterAll(() => fixture[Symbol.asyncDispose]());

const role = { RoleArn: 'arn:aws:iam::123456789012:role/ci', RoleSessionName: 'job', DurationSeconds: 3600 };
const sts = () => new STSClient(fixture.client());
const exchange = (WebIdentityToken: string) =>
  sts().send(new AssumeRoleWithWebIdentityCommand({ ...role, WebIdentityToken }));

test('without a default VPC, calls that need one are refused', async () => {
  const { ec2 } = fixture;
  expect((await ec2.send(new DescribeVpcsCommand({}))).Vpcs?.map(({ IsDefault }) => IsDefault)).toEqual([
    false,
  ]);
  expect((await ec2.send(new DescribeSubnetsCommand({}))).Subnets).toHaveLength(1);
  const Filters = [{ Name: 'default-for-az', Values: ['true'] }];
  expect((await ec2.send(new DescribeSubnetsCommand({ Filters }))).Subnets).toEqual([]);
  expect(await codeOf(ec2.send(fixture.launching({ SubnetId: undefined })))).toBe('VPCIdNotSpecified');
  const group = new CreateSecurityGroupCommand({ GroupName: 'a', Description: 'a' });
  expect(await codeOf(ec2.send(group))).toBe('VPCIdNotSpecified');
  expect(await fixture.launch()).toMatch(/^i-/);
});

test.each([
  ['AssumeRole', () => sts().send(new AssumeRoleCommand(role))],
  ['AssumeRoleWithWebIdentity', () => exchange(fixture.cloud.webIdentityToken({ seconds: 60 }))],
])('credentials from %s expire after sessionSeconds, and say so', async (_action, assume) => {
  const { Credentials: given } = await assume();
  expect(Number(given?.Expiration) - Date.now()).toBeLessThanOrEqual(5000);
  const ec2 = new EC2Client(
    fixture.client({ accessKeyId: given?.AccessKeyId, secretAccessKey: given?.SecretAccessKey }),
  );
  const call = () => codeOf(ec2.send(new DescribeRegionsCommand({})));
  expect(await call()).toBe('done');
  await expect.poll(call, { timeout: 15_000, interval: 250 }).toBe('RequestExpired');
});

test('a foreign or expired web identity token gets no credentials, and no other unsigned call is served', async () => {
  expect(await codeOf(exchange('not from this cloud'))).toBe('InvalidIdentityTokenException');
  expect(await codeOf(exchange(fixture.cloud.webIdentityToken({ seconds: 0 })))).toBe(
    'ExpiredTokenException',
  );
  const WebIdentityToken = fixture.cloud.webIdentityToken({ seconds: 60 });
  const body = new URLSearchParams({ Action: 'GetSessionToken', WebIdentityToken });
  expect((await fetch(fixture.cloud.endpoint, { method: 'POST', body })).status).toBe(403);
});

test("the operator's link delays API calls", async () => {
  await fixture.cloud.setOperatorLink({ roundTripMs: 200 });
  onTestFinished(() => fixture.cloud.setOperatorLink(undefined));
  const start = performance.now();
  await new EC2Client(fixture.client()).send(new DescribeRegionsCommand({}));
  expect(performance.now() - start).toBeGreaterThan(399);
});
