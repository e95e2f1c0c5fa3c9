import type { ServiceDefinition } from '@moult/service';
import { port } from '../client/connect.js';
import { openKeyValue } from '../client/keys.js';
import { clusterSettings } from '../data-repair/schedule.js';
import { describeSyncedWrites } from '../driver/commit-log.js';
import { cassandraDriver } from '../driver/driver.js';
import { observer } from '../driver/observer.js';
import { cassandraRules } from '../driver/rules.js';
import { access } from './access.js';
import { adoption } from './adoption.js';
import { backup } from './backup.js';
import { client } from './client.js';
import { diagnostics } from './diagnostics.js';
import { finalization } from './finalization.js';
import { initialize } from './initialize.js';
import { logins } from './logins.js';
import { overrides } from './overrides.js';
import { rebuild } from './rebuild.js';
import { resize } from './resize.js';
import { certificates, passwords, rotation } from './rotation.js';
import { ensureSecrets, operatorSecrets } from './secrets.js';

/** Apache Cassandra. A cluster that Moult creates has one data centre, whose racks are availability zones. */
export const cassandra: ServiceDefinition = {
  contractVersion: 1,
  name: 'cassandra',
  rules: () => cassandraRules,
  driver: cassandraDriver,
  observer,
  provisioning: {
    loginUser: 'admin',
    diagnostics: [diagnostics],
    peerPorts: [{ name: 'internode', port: 7000, protocol: 'tcp' }],
    clientPorts: [{ name: 'client', port, protocol: 'tcp' }],
    awsCalls: ['ssm'],
    instanceTags: () => ({}),
    ensureSecrets,
    initialize,
    operatorSecrets,
    clusterSettings,
    describeSyncedWrites,
    certificates,
    passwords,
    logins,
    inspectCommand: { anonymous: 'sudo nodetool status' },
  },
  adoption,
  finalization,
  overrides,
  lostSettings: {
    rebuild:
      'A rebuilt node does not keep settings that were made with nodetool or JMX, such as throughput limits and disableautocompaction.',
    restore:
      'Settings that were made with nodetool or JMX, such as throughput limits and disableautocompaction, are not kept.',
  },
  rebuild,
  resize,
  backup,
  rotations: { default: rotation },
  access,
  client,
  keyValue: openKeyValue,
  workload: async () => (await import('./workload.js')).workload,
};

export { cassandra as service };
