import type { ServiceDefinition } from '@moult/service';
import { apiPort } from '../client/client.js';
import { driver } from '../driver/driver.js';
import { rules } from '../driver/rules.js';

/** The definition of the Example service, which runs on the images of `images/example`. */
export const service: ServiceDefinition = {
  contractVersion: 1,
  name: 'example',
  rules: () => rules,
  driver,
  provisioning: {
    loginUser: 'admin',
    peerPorts: [{ name: 'peers', port: 7001, protocol: 'tcp' }],
    instanceTags: ({ nodes }) => ({
      'moult:members': nodes.map(({ name, serviceAddress }) => `${name}=${serviceAddress}`).join(','),
    }),
    // Create the members' certificates and passwords here.
    ensureSecrets: () => Promise.resolve(),
    operatorSecrets: [],
    inspectCommand: { anonymous: `curl -d {} http://127.0.0.1:${apiPort}/status` },
  },
};
