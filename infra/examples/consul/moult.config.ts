import { type ClusterDefinition, defineCluster } from '@moult/moult';

/** Service discovery, with metrics for a monitoring agent. */
export const discovery: ClusterDefinition = defineCluster({
  name: 'discovery',
  service: {
    name: 'consul',
    version: '2.1.0',
    settings: { telemetry: { prometheus_retention_time: '60s' } },
  },
  tags: { team: 'platform' },
  monitoring: {
    policies: ['arn:aws:iam::aws:policy/CloudWatchAgentServerPolicy'],
    ports: [{ port: 9100, from: ['10.0.0.0/8'] }],
  },
  environments: {
    staging: {},
    prod: { nodes: 5, instanceType: 'm7i.large', volume: { sizeGiB: 100 }, requireRehearsal: true },
  },
});
