import type { ServiceDefinition } from '@moult/service';
import { memberOf, port } from '../client/connect.js';
import { keyValueOf } from '../client/keys.js';
import { cassandraDriver } from '../driver/driver.js';
import { cassandraRules } from '../driver/rules.js';
import { client } from './client.js';
import { initialize } from './initialize.js';
import { ensureSecrets, operatorSecrets } from './secrets.js';

/** Apache Cassandra in one data centre, whose racks are availability zones. */
export const cassandra: ServiceDefinition = {
  contractVersion: 1,
  name: 'cassandra',
  rules: () => cassandraRules,
  driver: cassandraDriver,
  provisioning: {
    loginUser: 'admin',
    peerPorts: [{ name: 'internode', port: 7000, protocol: 'tcp' }],
    clientPorts: [{ name: 'client', port, protocol: 'tcp' }],
    awsCalls: ['ssm'],
    instanceTags: () => ({}),
    ensureSecrets,
    initialize,
    operatorSecrets,
    inspectCommand: { anonymous: 'sudo nodetool status' },
  },
  client,
  keyValue: (connection, node) => Promise.resolve(keyValueOf(memberOf(connection, node))),
  workload: async () => (await import('./workload.js')).workload,
};

export { cassandra as service };
