import type { ClusterRelease } from '@moult/cli';
import { synthesiseCluster } from '@moult/cluster-stack';
import { etcd } from '@moult/etcd-probe/service';
import { etcdClientPorts } from '@moult/etcd-probe/internal';
import { infraEtcdV2 } from '@moult/infra-etcd-v2/internal';
import { identity } from './identity.js';

/**
 * The newest etcd 3.5 on Debian 12, from image v3. New clusters require authentication. The release is frozen: a test compares its
 * Terraform with a golden file.
 */
export const infraEtcdV3: ClusterRelease = {
  ...identity,
  service: etcd,
  baseImage: 'debian-12-amd64-*',
  userData: '#!/bin/sh\n',
  clientPorts: etcdClientPorts,
  synthesise: synthesiseCluster,
  access: 'tokens',
  previous: infraEtcdV2,
};
