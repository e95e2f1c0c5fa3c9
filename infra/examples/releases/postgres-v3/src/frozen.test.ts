import { testFrozenRelease } from '@moult/laboratory';
import { infraPostgresV3 } from './index.js';

testFrozenRelease(infraPostgresV3, import.meta.dirname, {
  image: { name: 'postgres', version: 'v3' },
  userData: '#!/bin/sh\n',
  service: {
    name: 'postgres',
    loginUser: 'admin',
    peerPorts: [
      { name: 'etcd', port: 2379, protocol: 'tcp' },
      { name: 'etcd-peers', port: 2380, protocol: 'tcp' },
      { name: 'postgres', port: 5432, protocol: 'tcp' },
      { name: 'patroni', port: 8008, protocol: 'tcp' },
    ],
  },
  instanceTags: { 'moult:members': 'postgres-1=10.77.0.16,postgres-2=10.77.1.16,postgres-3=10.77.2.16' },
  previous: 'infra-postgres-v2',
});
