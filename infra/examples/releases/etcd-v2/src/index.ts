import type { ClusterRelease } from '@moult/cli';
import { synthesiseCluster } from '@moult/cluster-stack';
import { etcd } from '@moult/etcd-probe/service';
import { etcdClientPorts } from '@moult/etcd-probe/internal';
import { infraEtcdV1 } from '@moult/infra-etcd-v1/internal';
import { identity } from './identity.js';

/** etcd 3.5.16 on Debian 12, from image v2. The release is frozen: a test compares its Terraform with a golden file. */
export const infraEtcdV2: ClusterRelease = {
  ...identity,
  service: etcd,
  baseImage: 'debian-12-amd64-*',
  userData: '#!/bin/sh\n',
  clientPorts: etcdClientPorts,
  synthesise: synthesiseCluster,
  previous: infraEtcdV1,
};
