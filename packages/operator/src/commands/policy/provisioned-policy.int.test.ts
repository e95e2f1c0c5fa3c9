import { CreatePolicyCommand } from '@aws-sdk/client-iam';
import { newClients, operatorPolicy } from '@moult/aws';
import { adoptedPolicy, type Clients, closeClients } from '@moult/aws/internal';
import { LocalCloud } from '@moult/local-cloud';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { policyParts } from './policy-parts.js';

let cloud: LocalCloud;
let clients: Clients;
beforeAll(async () => {
  cloud = await LocalCloud.start({ strict: true, seed: 1, baseImage: false });
  const { endpoint, region, credentials } = cloud;
  clients = newClients({ endpoint, region, credentials });
});
afterAll(async () => {
  closeClients(clients);
  await cloud[Symbol.asyncDispose]();
});

let created = 0;

/** Calls IAM CreatePolicy. The local cloud passes it to moto (an AWS emulator), whose policy validator is independent of Moult. */
function createPolicy(policy: object): Promise<unknown> {
  created += 1;
  const input = { PolicyName: `policy-${String(created)}`, PolicyDocument: JSON.stringify(policy) };
  return clients.iam.send(new CreatePolicyCommand(input));
}

test('the validator rejects a wildcard as the resource type of an IAM ARN', async () => {
  const statement = {
    Effect: 'Allow',
    Action: 'iam:GetRole',
    Resource: 'arn:aws:iam::123456789012:*/moult/*',
  };
  await expect(createPolicy({ Version: '2012-10-17', Statement: [statement] })).rejects.toMatchObject({
    name: 'MalformedPolicyDocumentException',
  });
});

const id = (type: string, digit: number): string => `${type}-${String(digit).repeat(17)}`;

describe.each([
  ['aws', 'ap-southeast-1'],
  ['aws-us-gov', 'us-gov-west-1'],
  ['aws-cn', 'cn-northwest-1'],
])('in %s, with the longest names', (partition, region) => {
  const account = { partition, region, account: '123456789012', stateBucket: 's'.repeat(63) };
  const own = {
    ...account,
    environment: 'e'.repeat(24),
    cluster: 'c'.repeat(24),
    image: 'postgres',
    keyPair: 'k'.repeat(255),
  };
  const subnets = [1, 2, 3].map((digit) => id('subnet', digit));
  const network = { vpc: id('vpc', 0), subnets, reservedAddresses: 'yes' } as const;
  const nodes = [1, 2, 3, 4, 5].map((digit) => ({
    name: `node-${String(digit)}`,
    instance: id('i', digit),
    zone: `${region}a`,
    address: `10.0.0.${String(digit)}`,
    volume: id('vol', digit),
    data: '/var/lib/etcd',
    mount: { at: '/var/lib/etcd', uuid: '', type: 'ext4', options: 'defaults' },
  }));
  const adopted = {
    ...account,
    site: { name: 'n'.repeat(63), unit: 'etcd.service', nodes },
    groups: nodes.map(({ name }) => name.padEnd(255, 'g')),
    parameter: '/'.padEnd(960, 'p'),
  };

  test.each([
    ['a cluster in its own VPC', operatorPolicy(own)],
    ['a cluster of an unknown account', operatorPolicy({ ...own, account: '*' })],
    ['a cluster in an existing VPC', operatorPolicy({ ...own, network, hostedZone: 'Z'.repeat(32) })],
    ['an adopted cluster', adoptedPolicy(adopted)],
    ['an adopted cluster with --check-image', adoptedPolicy({ ...adopted, checksImages: true })],
  ])('CreatePolicy accepts every part of the policy for %s', async (_, policy) => {
    const parts = policyParts(policy);
    expect(parts.flatMap(({ Statement }) => Statement)).toEqual(policy.Statement);
    for (const part of parts) {
      // The size limit is asserted here, because the IAM emulator does not enforce it.
      expect(JSON.stringify(part).length).toBeLessThanOrEqual(6_144);
      await createPolicy(part);
    }
  });
});
