import type { ClusterRelease } from '@moult/cli';
import { synthesiseCluster } from '@moult/cluster-stack';
import { etcd } from '@moult/etcd-probe/service';
import { etcdClientPorts } from '@moult/etcd-probe/internal';
import { identity } from './identity.js';

/** etcd 3.4.23 on Debian 12, from image v1. The release is frozen: a test compares its Terraform with a golden file. */
export const infraEtcdV1: ClusterRelease = {
  ...identity,
  service: etcd,
  baseImage: 'debian-12-amd64-*',
  userData: '#!/bin/sh\n',
  clientPorts: etcdClientPorts,
  synthesise: synthesiseCluster,
};
