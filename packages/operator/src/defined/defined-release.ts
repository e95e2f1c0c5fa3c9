import { synthesiseCluster } from '@moult/cluster-stack';
import { requireCapability, type ServiceDefinition } from '@moult/service';
import { imageIdentity, type ResolvedCluster } from '../definition/resolved.js';
import { moultBuild } from '../program/moult-build.js';
import type { ClusterRelease } from '../provisioned/release/cluster-release.js';

/** Converts a cluster definition to a release with the given name. The release finds its image by {@link imageIdentity}. */
export function definedRelease(
  definition: ResolvedCluster,
  service: ServiceDefinition,
  name: string,
): ClusterRelease {
  const { tags, volume, monitoring, authentication } = definition;
  const { clientPorts } = requireCapability(service, 'provisioning');
  return {
    name,
    package: { name: 'moult', version: moultBuild() },
    service,
    image: imageIdentity(definition),
    userData: '#!/bin/sh\n',
    synthesise: synthesiseCluster,
    stack: {
      tags,
      volumeType: volume.type,
      ...(volume.iops === undefined ? {} : { volumeIops: volume.iops }),
      rolePolicies: monitoring.policies,
      monitoringPorts: monitoring.ports,
    },
    ...(clientPorts === undefined ? {} : { clientPorts }),
    ...(authentication ? { access: 'tokens' } : {}),
  };
}
