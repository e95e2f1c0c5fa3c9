import { type ClusterDefinition, defineCluster } from '@moult/moult';

/** A key-value store with a team's own additions to the image. */
export const orders: ClusterDefinition = defineCluster({
  name: 'orders',
  service: { name: 'etcd', version: '3.6.18', settings: { 'quota-backend-bytes': 4_294_967_296 } },
  image: {
    files: [{ from: 'motd', to: '/etc/motd' }],
    scripts: ['limit-journal.sh'],
    tests: ['test-journal.sh'],
  },
  tags: { team: 'payments' },
  environments: {
    staging: {},
    prod: { instanceType: 'm7i.large', volume: { sizeGiB: 40 }, requireRehearsal: true },
  },
});
