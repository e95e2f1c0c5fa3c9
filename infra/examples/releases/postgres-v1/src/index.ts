import type { ClusterRelease } from '@moult/cli';
import { synthesiseCluster } from '@moult/cluster-stack';
import { postgres } from '@moult/postgres-probe/service';
import { postgresClientPorts } from '@moult/postgres-probe/internal';
import { identity } from './identity.js';

/** PostgreSQL 15.18 on Debian 12, from image v1. The release is frozen: a test compares its Terraform with a golden file. */
export const infraPostgresV1: ClusterRelease = {
  ...identity,
  service: postgres,
  baseImage: 'debian-12-amd64-*',
  userData: '#!/bin/sh\n',
  clientPorts: postgresClientPorts,
  synthesise: synthesiseCluster,
};
