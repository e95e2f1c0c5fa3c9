import { testFrozenRelease } from '@moult/laboratory';
import { infraEtcdV2 } from './index.js';

testFrozenRelease(infraEtcdV2, import.meta.dirname, {
  image: { name: 'etcd', version: 'v2' },
  userData: '#!/bin/sh\n',
  service: {
    name: 'etcd',
    loginUser: 'admin',
    peerPorts: [{ name: 'peers', port: 2380, protocol: 'tcp' }],
  },
  instanceTags: { 'moult:members': 'etcd-1=10.77.0.16,etcd-2=10.77.1.16,etcd-3=10.77.2.16' },
  previous: 'infra-etcd-v1',
});
