// @module-tag programs
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { nothingYet } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { resumeRun } from '../../rollout/run-rollout.js';
import type { AwsAnswers } from '../../testing/aws-clients.js';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { clusterTags, recordedSession, stateKey, terraformState } from '../../testing/recorded-session.js';
import { description } from '../../testing/test-session.js';
import { chooseSpec } from '../stack/choose-spec.js';
import { applyStack } from './apply-stack.js';
import { readProvisioned } from './provisioned-cluster.js';
import { admitStep } from '../../testing/run-commands.js';

const subnets = description.nodes.map(({ subnetId }) => subnetId);

/** The test cluster in a VPC that Moult did not create. */
const inExistingVpc: ClusterDescription = {
  ...description,
  network: {
    blocks: [description.cidr],
    publicAddresses: 'yes',
    reservedAddresses: 'no',
    holders: Object.fromEntries(description.nodes.map(({ zone }) => [zone, `eni-${zone}`])),
  },
};

const existingVpc: AwsAnswers = {
  DescribeVpcsCommand: { Vpcs: [{ VpcId: description.vpcId, CidrBlock: description.cidr }] },
  DescribeSubnetsCommand: {
    Subnets: description.nodes.map(({ subnetId, zone }, at) => ({
      SubnetId: subnetId,
      VpcId: description.vpcId,
      AvailabilityZone: zone,
      CidrBlock: `10.7.${String(at)}.0/24`,
    })),
  },
  DescribeRouteTablesCommand: {
    RouteTables: [
      {
        Associations: [{ Main: true }],
        Routes: [{ DestinationCidrBlock: '0.0.0.0/0', GatewayId: 'igw-1', State: 'active' }],
      },
    ],
  },
};

/** Creates a cluster in the existing VPC, up to the first Terraform plan. One volume with `tags` was kept. */
async function createWithKeptVolume(tags: Readonly<Record<string, string>>) {
  const volume = { VolumeId: 'vol-kept', Tags: clusterTags({ node: 'consul-1', ...tags }) };
  const { store, writes, ...account } = recordedSession({
    ...existingVpc,
    DescribeVolumesCommand: { Volumes: [volume] },
  });
  store.objects.delete(stateKey);
  // A fake state lock stops the command once the configuration is written, because the fake Terraform cannot create a state.
  const { session, specs } = fakeTerraform(account.session, { lockId: 'lock-1' });
  const config = { ...session.config, subnets, publicAddresses: 'yes' } as const;
  const error: unknown = await applyStack(admitStep({ ...session, config })).catch(
    (reason: unknown) => reason,
  );
  return { error, specs, writes };
}

test('a cluster in an existing VPC is created with the addresses of its kept data', async () => {
  const tags = { initialised: 'yes', subnet: 'subnet-0a', 'service-address': '10.7.0.16' };
  const { error, specs } = await createWithKeptVolume(tags);
  expect(error).toMatchObject({ exitCode: 3 });
  expect(specs).toMatchObject([{ network: { serviceAddresses: { 'consul-1': '10.7.0.16' } } }]);
});

test('a reused volume is tagged with the subnet and address of its node', async () => {
  const { writes } = await createWithKeptVolume({});
  const Tags = [
    { Key: 'moult:subnet', Value: 'subnet-0a' },
    { Key: 'moult:service-address', Value: '10.7.0.254' },
  ];
  expect(writes).toContainEqual({ name: 'CreateTags', input: { Resources: ['vol-kept'], Tags } });
});

test('data from a dedicated VPC is not moved to existing subnets', async () => {
  const created = await createWithKeptVolume({ initialised: 'yes', block: '10.9.0.0/16' });
  expect(created).toMatchObject({ error: { exitCode: 4 }, specs: [], writes: [] });
});

/** A cluster in the existing VPC, in which a foreign network interface has the service address of `consul-1`. */
function withAddressInUse() {
  const foreign = {
    NetworkInterfaceId: 'eni-foreign',
    SubnetId: 'subnet-0a',
    PrivateIpAddresses: [{ PrivateIpAddress: '10.7.0.16' }],
  };
  const { session, store } = recordedSession({
    ...existingVpc,
    DescribeNetworkInterfacesCommand: { NetworkInterfaces: [foreign] },
  });
  store.objects.set(stateKey, terraformState(inExistingVpc));
  return fakeTerraform(session);
}

const addressInUse = { exitCode: 4, message: expect.stringContaining('eni-foreign') as string };

test('applying a stack fails if a foreign interface has a service address', async () => {
  await expect(applyStack(admitStep(withAddressInUse().session))).rejects.toMatchObject(addressInUse);
});

test('a run is not resumed if a foreign interface has a service address', async () => {
  const { session } = withAddressInUse();
  const record = {
    run: 'run-a',
    intent: 'upgrade',
    release: 'infra-v1',
    by: 'ada',
    since: '2026-01-01',
  } as const;
  const plan = await new Scenario({ seed: 1, nodes: 3 }).mustPlan('upgrade', '2');
  const last = { pointer: { record, etag: 'x' }, entries: [], progress: { ...nothingYet, plan } };
  await expect(
    resumeRun({ ...(await readProvisioned(session)).forCommand('resume'), last }, record),
  ).rejects.toMatchObject(addressInUse);
});

test('each address holder is created with a primary address that is no service address', async () => {
  const { specs } = await createWithKeptVolume({});
  expect(specs[0]?.network).toMatchObject({
    serviceAddresses: { 'consul-1': '10.7.0.254', 'consul-2': '10.7.1.254', 'consul-3': '10.7.2.254' },
    holderAddresses: { 'us-east-1a': '10.7.0.253', 'us-east-1b': '10.7.1.253', 'us-east-1c': '10.7.2.253' },
  });
});

test.each([
  ['10.7.0.0/16', [], false],
  ['10.8.0.0/16', [], true],
  ['10.8.0.0/16', [{ Key: 'moult:vpc-blocks', Value: 'all' }], false],
])(
  'with the primary block %s and the image tags %j, a warning about secondary blocks is %s',
  async (CidrBlock, tags, warns) => {
    const Tags = [...clusterTags({ status: 'tested', sources: 'consul=debian:1.8.7:x' }), ...tags];
    const CidrBlockAssociationSet = [{ CidrBlock: description.cidr }];
    const { session } = recordedSession({
      ...existingVpc,
      DescribeVpcsCommand: { Vpcs: [{ VpcId: description.vpcId, CidrBlock, CidrBlockAssociationSet }] },
      DescribeImagesCommand: { Images: [{ ImageId: description.imageId, CreationDate: '2026', Tags }] },
    });
    const config = { ...session.config, subnets, publicAddresses: 'yes' } as const;
    const { cautions } = await chooseSpec({ ...session, config }, null);
    expect(cautions.some((line) => line.includes('primary CIDR block'))).toBe(warns);
  },
);
