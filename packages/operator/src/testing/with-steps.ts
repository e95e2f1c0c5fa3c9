import type { ManagedCluster, AdmittedCluster } from '../rollout/managed-cluster.js';

/** Returns a cluster whose commands get other steps. */
export function withSteps(cluster: ManagedCluster, steps: Partial<AdmittedCluster>): ManagedCluster {
  return { ...cluster, forCommand: (command) => ({ ...cluster.forCommand(command), ...steps }) };
}
