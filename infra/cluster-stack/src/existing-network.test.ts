import { describe, expect, test } from 'vitest';
import { type ClusterSpec, clusterSpecSchema } from './cluster-spec.js';
import { spec, synthesise } from './testing/synthesised.js';

const guest: ClusterSpec = {
  ...spec,
  cidr: '100.64.0.0/24',
  network: {
    vpcId: 'vpc-0123456789abcdef0',
    blocks: ['100.64.0.0/24'],
    subnets: {
      'eu-central-1a': 'subnet-0000000000000000a',
      'eu-central-1b': 'subnet-0000000000000000b',
      'eu-central-1c': 'subnet-0000000000000000c',
    },
    serviceAddresses: { 'consul-1': '100.64.0.30', 'consul-2': '100.64.0.62', 'consul-3': '100.64.0.94' },
    publicAddresses: 'no',
    reservedAddresses: 'no',
  },
  names: { zoneId: 'Z0123456789ABCDEFGHIJ', domain: 'kv' },
};

describe('a cluster in an existing VPC', () => {
  test('matches the golden file byte for byte', async () => {
    const { text } = await synthesise(guest);
    await expect(text).toMatchFileSnapshot('__golden__/cluster-in-existing-network.tf.json');
  });

  // Safety rule: Terraform may change, and `destroy` deletes, any resource in the stack.
  test('has only its own resources in the stack, and none of the network’s', async () => {
    const { resources } = await synthesise(guest);
    const types = Object.keys(resources).filter((type) => /vpc|subnet|route|gateway|network/.test(type));
    expect(types.sort()).toEqual([
      'aws_network_interface',
      'aws_route53_record',
      'aws_vpc_security_group_egress_rule',
      'aws_vpc_security_group_ingress_rule',
    ]);
  });

  test('creates an address holder with its chosen primary address, and ignores that setting afterwards', async () => {
    const { network } = guest;
    if (network === undefined) throw new Error('it is a guest');
    const holderAddresses = { 'eu-central-1a': '100.64.0.29' };
    const { resources } = await synthesise({ ...guest, network: { ...network, holderAddresses } });
    expect(Object.values(resources['aws_network_interface'] ?? {})[0]).toMatchObject({
      private_ips: ['100.64.0.29'],
      lifecycle: { ignore_changes: expect.arrayContaining(['private_ips']) as unknown },
    });
  });

  test('reserves addresses in the subnets only when it is asked to', async () => {
    const { network } = guest;
    if (network === undefined) throw new Error('it is a guest');
    const { resources } = await synthesise({ ...guest, network: { ...network, reservedAddresses: 'yes' } });
    const reserved = Object.values(resources['aws_ec2_subnet_cidr_reservation'] ?? {});
    expect(reserved.map(({ cidr_block: block }) => block)).toEqual([
      '100.64.0.30/32',
      '100.64.0.62/32',
      '100.64.0.94/32',
    ]);
  });

  test('has data volumes that are tagged with their nodes’ subnets and addresses', async () => {
    const { resources } = await synthesise(guest);
    const [volume] = Object.values(resources['aws_ebs_volume'] ?? {});
    expect(volume?.['tags']).toMatchObject({
      'moult:subnet': 'subnet-0000000000000000a',
      'moult:service-address': '100.64.0.30',
    });
  });

  test('is refused without a subnet for each zone and an address for each node', () => {
    const { error } = clusterSpecSchema.safeParse({ ...guest, nodes: 5, zones: ['eu-central-1a', 'b', 'c'] });
    expect(error?.issues.map(({ message }) => message)).toEqual([
      'must name a subnet in b and a subnet in c and an address of consul-4 and an address of consul-5',
    ]);
  });
});
