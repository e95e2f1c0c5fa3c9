import { loadSynthesis } from '@moult/cluster-stack/internal';
import { type ConfiguredSettings, requireCapability, type ServiceDefinition } from '@moult/service';
import { imageIdentity, type ResolvedCluster } from '../definition/resolved.js';
import { moultBuild } from '../definition/moult-build.js';
import type { DesiredDeployment } from '../provisioned/release/desired-deployment.js';
import { restrictToRecipe } from '../definition/recipe-rules.js';

/** Converts a cluster definition to a deployment with the given name, which finds its image by {@link imageIdentity}. */
export function toDeployment(
  definition: ResolvedCluster,
  service: ServiceDefinition,
  name: string,
): DesiredDeployment {
  const { tags, volume, monitoring, authentication, pointInTimeRecovery: archive } = definition;
  const { certificateNames } = definition.network;
  const clusterSettings = mergeClusterSettings(definition);
  const { clientPorts } = requireCapability(service, 'provisioning');
  return {
    source: 'definition',
    name,
    package: { name: 'moult', version: moultBuild() },
    service: restrictToRecipe(service, definition),
    image: imageIdentity(definition),
    serviceSettings: definition.service.settings,
    ...(clusterSettings && { clusterSettings }),
    ...(archive && { archive }),
    userData: '#!/bin/sh\n',
    synthesise: async (spec, outdir) => (await loadSynthesis()).synthesiseCluster(spec, outdir),
    stack: {
      tags,
      volumeType: volume.type,
      ...(volume.iops === undefined ? {} : { volumeIops: volume.iops }),
      ...(volume.throughput === undefined ? {} : { volumeThroughput: volume.throughput }),
      ...(certificateNames && { certificateNames }),
      rolePolicies: monitoring.policies,
      // The stack rejects the keys that a newer Moult may have added to a recorded port.
      monitoringPorts: monitoring.ports.map(({ port, protocol, from }) => ({ port, protocol, from })),
    },
    ...(clientPorts === undefined ? {} : { clientPorts }),
    ...(authentication ? { access: 'tokens' } : {}),
  };
}

/** The settings that a service's `ClusterSettingsSupport` receives. Undefined if the definition has none. Pure. */
export function mergeClusterSettings({
  clusterSettings,
  logicalSlots,
}: ResolvedCluster): ConfiguredSettings | undefined {
  return logicalSlots === undefined ? clusterSettings : { ...clusterSettings, logicalSlots };
}
