import { isDeepStrictEqual } from 'node:util';
import type { ClusterRelease } from '@moult/cli';
import { type ClusterDescription, type ClusterSpec, consulPeerPorts } from '@moult/cluster-stack/internal';
import { requireCapability } from '@moult/service';

/** The cluster specs whose Terraform is frozen for a release, with the names of their golden files. */
export function frozenSpecs(release: ClusterRelease): readonly (readonly [string, ClusterSpec])[] {
  const cluster = release.service.name;
  const { peerPorts } = requireCapability(release.service, 'provisioning');
  const prod: ClusterSpec = {
    environment: 'prod',
    cluster,
    release: release.name,
    region: 'eu-central-1',
    zones: ['eu-central-1a', 'eu-central-1b', 'eu-central-1c'],
    cidr: '10.77.0.0/16',
    nodes: 3,
    instanceType: 't3.small',
    imageId: 'ami-0123456789abcdef0',
    keyPair: 'operator',
    operatorCidr: '203.0.113.7/32',
    // Omit the peer ports if they equal the stack's default, so that the golden file also detects a change of that default.
    ...(isDeepStrictEqual(peerPorts, consulPeerPorts) ? {} : { peerPorts }),
    dataVolumeGiB: 8,
    userData: release.userData,
    lifetime: { kind: 'lasting' },
    stateBucket: 'moult-state',
  };
  /** A second spec with different settings, so that the two golden files cover both sides of the stack's conditionals. */
  const other: ClusterSpec = {
    ...prod,
    environment: 'test-5',
    nodes: 5,
    region: 'us-east-1',
    cidr: '10.9.0.0/20',
    zones: ['us-east-1a', 'us-east-1b', 'us-east-1d'],
    instanceType: 'm7i.large',
    dataVolumeGiB: 100,
    peerPorts,
    lifetime: { kind: 'throwaway', expires: '2027-01-01T00:00:00Z' },
    adopt: { [`${cluster}-2`]: 'vol-0123456789abcdef0' },
    choices: { strategy: 'replace', operatorFrom: 'given', imageFrom: 'id' },
  };
  return [
    ['prod', prod],
    ['throwaway-of-five', other],
  ];
}

/** A minimal cluster description from which instance tags can be derived. */
export function describedCluster({ name: release, service }: ClusterRelease): ClusterDescription {
  return {
    environment: 'prod',
    cluster: service.name,
    release,
    region: 'eu-central-1',
    vpcId: 'vpc-1',
    cidr: '10.77.0.0/16',
    securityGroupId: 'sg-1',
    imageId: 'ami-1',
    launchTemplate: { id: 'lt-1', version: 1 },
    nodes: [0, 1, 2].map((at) => ({
      name: `${service.name}-${String(at + 1)}`,
      zone: 'a',
      subnetId: 'subnet-1',
      volumeId: 'vol-1',
      serviceAddress: `10.77.${String(at)}.16`,
    })),
  };
}
