import type { Provisioning, ServiceDefinition } from '@moult/service';
import { memberOf, port } from '../client/connect.js';
import { keyValueOf } from '../client/keys.js';
import { mongodbDriver } from '../driver/driver.js';
import { mongodbRules } from '../driver/rules.js';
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

const provisioning: Provisioning = {
  loginUser: 'admin',
  diagnostics: [diagnostics],
  peerPorts: [{ name: 'peers', port, protocol: 'tcp' }],
  clientPorts: [{ name: 'client', port, protocol: 'tcp' }],
  awsCalls: ['ssm'],
  instanceTags: () => ({}),
  ensureSecrets,
  initialize,
  operatorSecrets,
  certificates,
  passwords,
  logins,
  // Suggest the system log for manual inspection, because the image does not include the MongoDB shell.
  inspectCommand: { anonymous: 'sudo journalctl -u mongodb -n 50' },
};

/** MongoDB replica sets whose members all vote and hold data. */
export const mongodb: ServiceDefinition = {
  contractVersion: 1,
  name: 'mongodb',
  roleNames: { leader: 'primary', follower: 'secondary' },
  rules: mongodbRules,
  driver: ({ connection, rules }) =>
    mongodbDriver({
      rules,
      nodes: connection.nodes,
      connect: (node) => memberOf(connection, node).locate(),
      now: connection.now,
      timing: connection,
    }),
  provisioning,
  adoption,
  finalization,
  overrides,
  lostSettings: {
    rebuild:
      'A rebuilt member keeps hidden, priority and tags, but not votes: 0, secondaryDelaySecs, a resized oplog or values of setParameter.',
    restore:
      "Members get the hidden, priority, tags and votes that they have in the restored data. Later changes, secondaryDelaySecs, a member's own oplog size and values of setParameter are not kept.",
  },
  rebuild,
  resize,
  backup,
  rotations: { default: rotation },
  access,
  client,
  keyValue: (connection, node) => Promise.resolve(keyValueOf(memberOf(connection, node))),
  workload: async () => (await import('./workload.js')).workload,
};

export { mongodb as service };
