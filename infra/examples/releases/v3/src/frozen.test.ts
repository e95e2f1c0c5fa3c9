import { testFrozenRelease } from '@moult/laboratory';
import { infraV3 } from './index.js';

testFrozenRelease(infraV3, import.meta.dirname, {
  image: { name: 'consul', version: 'v3' },
  userData: '#!/bin/sh\n',
  service: {
    name: 'consul',
    loginUser: 'admin',
    peerPorts: [
      { name: 'rpc', port: 8300, protocol: 'tcp' },
      { name: 'gossip-tcp', port: 8301, protocol: 'tcp' },
      { name: 'gossip-udp', port: 8301, protocol: 'udp' },
    ],
  },
  instanceTags: {
    'consul-type': 'server',
    'moult:secrets': 'gossip-key,acl-mode,rpc-tls,agent-token,first-token,https-ca,https',
  },
  previous: 'infra-v2',
});
