import type { ClientSupport, Provisioning, ServiceDefinition } from '@moult/service';
import { memberOf, port, secretNames } from '../client/connect.js';
import { keyValueOf } from '../client/keys.js';
import { mongodbDriver } from '../driver/driver.js';
import { mongodbRules } from '../driver/rules.js';
import { access } from './access.js';
import { adoption } from './adoption.js';
import { finalization } from './finalization.js';
import { initialize } from './initialize.js';
import { ensureSecrets, operatorSecrets } from './secrets.js';

/** A client cannot discover the other members through a tunnel, so the tunnel leads to the primary. */
const client: ClientSupport = {
  port,
  addresses: 'leader',
  settings: ([address = ''], secrets, folder = '.') => {
    const password = secrets.get(secretNames.password('admin')) ?? '';
    const options = `directConnection=true&authSource=admin&tls=true&tlsCAFile=${encodeURIComponent(`${folder}/ca.pem`)}`;
    return {
      variables: { MONGODB_URI: { file: 'uri', as: 'text' } },
      files: {
        uri: `mongodb://admin:${password}@${address}/?${options}`,
        'ca.pem': secrets.get(secretNames.ca) ?? '',
      },
    };
  },
  // Keeps the password out of the arguments, which other users can see.
  example: `mongosh --nodb --shell --eval 'db = connect(process.env.MONGODB_URI)'`,
  served: { port, authority: secretNames.ca },
};

const provisioning: Provisioning = {
  loginUser: 'admin',
  peerPorts: [{ name: 'peers', port, protocol: 'tcp' }],
  clientPorts: [{ name: 'client', port, protocol: 'tcp' }],
  awsCalls: ['ssm'],
  instanceTags: () => ({}),
  ensureSecrets,
  initialize,
  operatorSecrets,
  // The image has no shell client.
  inspectCommand: { anonymous: 'sudo journalctl -u mongodb -n 50' },
};

/** MongoDB replica sets whose members all vote and hold data. */
export const mongodb: ServiceDefinition = {
  contractVersion: 1,
  name: 'mongodb',
  rules: mongodbRules,
  driver: ({ connection, rules }) =>
    mongodbDriver({
      rules,
      nodes: connection.nodes,
      connect: (node) => Promise.resolve(memberOf(connection, node)),
      now: connection.now,
    }),
  provisioning,
  adoption,
  finalization,
  access,
  client,
  keyValue: (connection, node) => Promise.resolve(keyValueOf(memberOf(connection, node))),
  workload: async () => (await import('./workload.js')).workload,
};

export { mongodb as service };
