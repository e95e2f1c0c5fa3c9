import { CreateSubnetCommand, DescribeRegionsCommand, DescribeVpcsCommand } from '@aws-sdk/client-ec2';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startFaultyCloud, type FaultyCloud } from '../faults/testing/faulty-cloud.js';

let fixture: FaultyCloud;
beforeAll(async () => {
  fixture = await startFaultyCloud();
});
afterAll(() => fixture[Symbol.asyncDispose]());

test('a slow call is listed before calls that arrived while it ran', async () => {
  const { cloud, ec2 } = fixture;
  const since = new Date();
  cloud.faults.add({ kind: 'latency', name: 'slow', operations: ['DescribeVpcs'], ms: 1500 });
  const slow = ec2.send(new DescribeVpcsCommand({}));
  await expect.poll(() => cloud.faults.list()[0]?.hits).toBe(1);
  await ec2.send(new DescribeRegionsCommand({}));
  const actions = () => cloud.calls({ since, caller: 'root' }).map(({ action }) => action);
  expect(actions()).toEqual(['DescribeRegions']);
  await slow;
  expect(actions()).toEqual(['DescribeVpcs', 'DescribeRegions']);
});

test('an empty optional string counts as absent, also in calls forwarded to moto', async () => {
  const { ec2 } = fixture;
  const { Vpcs } = await ec2.send(new DescribeVpcsCommand({}));
  const input = { VpcId: Vpcs?.[0]?.VpcId, CidrBlock: '172.31.128.0/20' };
  const { Subnet } = await ec2.send(
    new CreateSubnetCommand({ ...input, AvailabilityZone: '', Ipv6CidrBlock: '' }),
  );
  expect(Subnet?.AvailabilityZone).toMatch(/^us-east-1[a-f]$/);
});

test('objects pass byte for byte, whether buffered or streamed', async () => {
  const { endpoint, credentials, region } = fixture.cloud;
  const signed = `${credentials.accessKeyId}/20260101/${region}/s3/aws4_request`;
  const headers = { authorization: `AWS4-HMAC-SHA256 Credential=${signed}, SignedHeaders=host, Signature=x` };
  const ask = (path: string, more: RequestInit = {}) =>
    fetch(`${endpoint}/bytes${path}`, { headers, ...more });
  await ask('', { method: 'PUT' });
  for (const size of [0, 65_536, 65_537]) {
    const body = Buffer.from(Array.from({ length: size }, (_, index) => (index * 7) % 256));
    await ask(`/${size}`, { method: 'PUT', body });
    const got = await ask(`/${size}`);
    expect(Buffer.from(await got.arrayBuffer()).equals(body), `${size} bytes`).toBe(true);
    const head = await ask(`/${size}`, { method: 'HEAD' });
    expect([head.status, head.headers.get('content-length')]).toEqual([200, String(size)]);
  }
});
