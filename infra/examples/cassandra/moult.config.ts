import { type ClusterDefinition, defineCluster } from '@moult/moult';

/** Twelve nodes in production, which are upgraded a zone at a time after the canary. */
export const events: ClusterDefinition = defineCluster({
  name: 'events',
  service: { name: 'cassandra', version: '5.0.9', settings: { compaction_throughput: '128MiB/s' } },
  tags: { team: 'shop' },
  environments: {
    staging: {},
    prod: {
      nodes: 12,
      instanceType: 'r7i.xlarge',
      volume: { sizeGiB: 1000 },
      rollout: { maxUnavailable: 4 },
    },
  },
});
