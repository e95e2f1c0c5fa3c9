import { type ClusterDefinition, defineCluster } from '@moult/moult';

/** A database that is larger in production. */
export const ledger: ClusterDefinition = defineCluster({
  name: 'ledger',
  service: { name: 'postgres', version: '17.12', settings: { log_min_duration_statement: 500 } },
  tags: { team: 'finance' },
  environments: {
    staging: {},
    prod: {
      service: { settings: { work_mem: '64MB' } },
      instanceType: 'r7i.large',
      volume: { sizeGiB: 200, iops: 6000 },
      requireRehearsal: true,
    },
  },
});
