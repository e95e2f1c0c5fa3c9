import type { Cluster as OpenedCluster, OpenClusterOptions } from '@moult/operator/internal/api';

/**
 * One cluster of `moult.config.ts` in one environment.
 * @interface
 */
export type Cluster = OpenedCluster;

/** The entry point for programs. */
export const Cluster: {
  /** Opens a cluster. It rejects with a `ClusterError` if `moult.config.ts` does not define it in this environment. */
  readonly open: (options: OpenClusterOptions) => Promise<Cluster>;
} = {
  // The implementation is loaded on demand, so that importing `defineCluster` stays fast.
  open: async (options) => (await import('./open-cluster.js')).openCluster(options),
};
