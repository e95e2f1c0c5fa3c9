import type { ClusterLayout } from '@moult/service';

/** A cluster of three servers. */
export const description: ClusterLayout = {
  environment: 'prod',
  cluster: 'consul',
  nodes: ['a', 'b', 'c'].map((zone, at) => ({
    name: `consul-${String(at + 1)}`,
    zone: `us-east-1${zone}`,
    serviceAddress: `10.7.${String(at)}.16`,
  })),
};
