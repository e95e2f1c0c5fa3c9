import {
  type ClusterDescription,
  clusterDescriptionSchema,
  type ClusterSpec,
  clusterSpecSchema,
  consulPeerPorts,
  planAddresses,
  synthesiseAccount,
  synthesiseCluster,
  tagKeys,
} from '@moult/consul-stack';

const spec: ClusterSpec = {
  environment: 'prod',
  cluster: 'consul',
  release: 'infra-v2',
  region: 'us-east-1',
  zones: ['us-east-1a', 'us-east-1b', 'us-east-1c'],
  cidr: '10.7.0.0/16',
  nodes: 3,
  instanceType: 't3.small',
  imageId: 'ami-0123456789abcdef0',
  keyPair: 'operator',
  operatorCidr: '192.0.2.7/32',
  peerPorts: consulPeerPorts,
  dataVolumeGiB: 10,
  userData: '#!/bin/sh\n',
  lifetime: { kind: 'throwaway', expires: '2027-01-31T12:00:00Z' },
  adopt: { 'aws_ebs_volume.data_1': 'vol-0123456789abcdef0' },
  choices: { strategy: 'swap', operatorFrom: 'seen', imageFrom: 'name' },
  stateBucket: 'moult-state',
};

const description: ClusterDescription = {
  environment: 'prod',
  cluster: 'consul',
  release: 'infra-v2',
  region: 'us-east-1',
  vpcId: 'vpc-0a',
  cidr: '10.7.0.0/16',
  securityGroupId: 'sg-0a',
  imageId: 'ami-0a',
  launchTemplate: { id: 'lt-0a', version: 2 },
  nodes: planAddresses(spec).nodes.map((node) => ({ ...node, subnetId: 'subnet-0a', volumeId: 'vol-0a' })),
};

/** Writes Terraform configurations. It is only compiled, never run. */
export const written = (folder: string): readonly string[] => [
  synthesiseCluster({ ...spec, lifetime: { kind: 'lasting' }, nodes: 5 }, folder),
  synthesiseAccount(
    { region: 'us-east-1', stateBucket: 'state', stateIn: 'bucket', adopt: ['role'] },
    folder,
  ),
];

export function results(): unknown {
  return {
    spec: clusterSpecSchema.parse(spec),
    addresses: planAddresses({ cidr: '10.7.0.0/16', zones: spec.zones, nodes: 5, cluster: 'kv' }),
    nodes: clusterDescriptionSchema.parse(description).nodes.map(({ name }) => name),
    tags: tagKeys,
  };
}
