import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EC2Client } from '@aws-sdk/client-ec2';
import { thisProcess } from '@moult/aws/internal';
import { expect, onTestFinished, test } from 'vitest';
import { checkDefinition } from '../definition/load.js';
import { build } from '../build.js';
import type { BuildEvent } from './events.js';

/** Responses of a fake EC2 that has only a base image. */
const answers: Readonly<Record<string, string>> = {
  DescribeImages:
    '<imagesSet><item><imageId>ami-1</imageId><name>debian</name><creationDate>2030-01-01T00:00:00.000Z</creationDate></item></imagesSet>',
  DescribeInstanceTypes:
    '<instanceTypeSet><item><instanceType>t3.small</instanceType><hypervisor>nitro</hypervisor></item></instanceTypeSet>',
  DescribeInstanceTypeOfferings:
    '<instanceTypeOfferingSet><item><instanceType>t3.small</instanceType><location>us-east-1a</location></item></instanceTypeOfferingSet>',
  DescribeSubnets:
    '<subnetSet><item><subnetId>subnet-1</subnetId><vpcId>vpc-1</vpcId><availabilityZone>us-east-1a</availabilityZone></item></subnetSet>',
  ImportKeyPair: '<keyName>key</keyName>',
  CreateSecurityGroup: '<groupId>sg-1</groupId>',
  RunInstances: '<instancesSet><item><instanceId>i-1</instanceId></item></instancesSet>',
};

/** Starts a fake EC2 endpoint on loopback; `status` chooses the HTTP status for each action. */
async function cloud(
  status: (action: string) => number,
  end?: { readonly at: string },
): Promise<{
  readonly endpoint: string;
  readonly asked: string[];
}> {
  const asked: string[] = [];
  const server = createServer((incoming, response) => {
    let body = '';
    incoming.on('data', (chunk: Buffer) => (body += chunk.toString()));
    incoming.on('end', () => {
      const action = new URLSearchParams(body).get('Action') ?? '';
      asked.push(action);
      response.writeHead(status(action), { 'content-type': 'text/xml', connection: 'close' });
      response.end(`<${action}Response>${answers[action] ?? ''}</${action}Response>`);
      if (action === end?.at) server.close();
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return { endpoint: `127.0.0.1:${String((server.address() as AddressInfo).port)}`, asked };
}

async function built(endpoint: string): Promise<{
  readonly events: BuildEvent[];
  readonly end: Promise<unknown>;
}> {
  const folder = await mkdtemp(join(tmpdir(), 'endpoint-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await writeFile(join(folder, 'runs.sh'), 'true\n');
  const image = {
    name: 'demo',
    version: 'v1',
    base: { name: 'debian', owners: ['self'] },
    tests: [{ script: 'runs.sh' }],
  };
  const events: BuildEvent[] = [];
  const end = build(await checkDefinition(image, { file: 'image.ts', folder }), {
    ec2: new EC2Client({
      region: 'us-east-1',
      endpoint: `http://${endpoint}`,
      credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
      maxAttempts: 1,
    }),
    mode: 'publish',
    watch: (event) => events.push(event),
    cacheDir: join(folder, 'cache'),
    logDir: join(folder, 'logs'),
    keepOnFailure: false,
    refusedMs: 1000,
    environment: {},
    owner: thisProcess(),
    now: () => new Date(),
  });
  return { events, end };
}

// If the lost endpoint went undetected, the build would wait silently: five minutes for the instance, and two for each cleanup step.
test('a build whose endpoint disappears reports the endpoint, the leftover resources and the next step', async () => {
  const { endpoint } = await cloud(() => 200, { at: 'RunInstances' });
  const { events, end } = await built(endpoint);
  await expect(end).rejects.toThrow(
    `Nothing listens at ${endpoint} any more. If it was a local cloud, start a new one and build again; ` +
      '"npx @moult/local-cloud down --all" removes',
  );
  expect(events).toContainEqual({
    kind: 'note',
    text: `nothing listens at ${endpoint}; trying again for 1 s`,
  });
  const left = events.flatMap((event) => (event.kind === 'undo-failed' ? [event] : []));
  expect(left.map(({ what }) => what.replace(/ moult-build.*/, ''))).toEqual([
    'instance i-1',
    'security group sg-1',
    'key pair',
  ]);
  expect(new Set(left.map(({ message }) => message))).toEqual(
    new Set([`nothing listens at ${endpoint} any more`]),
  );
});

test('an endpoint that is still starting is retried until it responds', async () => {
  let asked = 0;
  const { endpoint } = await cloud(() => (++asked < 3 ? 503 : 400));
  const { events, end } = await built(endpoint);
  await expect(end).rejects.toThrow();
  expect(asked).toBe(3);
  expect(events).toContainEqual({
    kind: 'output',
    step: 'find base',
    text: 'the endpoint answers 503: it is starting or overloaded\n',
  });
});
