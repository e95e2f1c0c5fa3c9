import { testFrozenRelease } from '@moult/laboratory';
import { infraV2 } from './index.js';

testFrozenRelease(infraV2, import.meta.dirname, {
  image: { name: 'consul', version: 'v2' },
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
  instanceTags: { 'consul-type': 'server', 'moult:secrets': 'gossip-key' },
  previous: 'infra-v1',
});
