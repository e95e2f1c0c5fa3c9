import { type ClusterDefinition, defineCluster } from '@moult/moult';

/** A replica set that logs slow operations, with five members and a longer oplog in production. */
export const catalog: ClusterDefinition = defineCluster({
  name: 'catalog',
  service: { name: 'mongodb', version: '8.0.38', settings: { 'operationProfiling.slowOpThresholdMs': 200 } },
  tags: { team: 'shop' },
  environments: {
    staging: {},
    prod: {
      service: { settings: { 'storage.oplogMinRetentionHours': 24 } },
      nodes: 5,
      instanceType: 'r7i.large',
      volume: { sizeGiB: 200 },
      requireRehearsal: true,
    },
  },
});
