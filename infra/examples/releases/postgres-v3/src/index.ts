import type { ClusterRelease } from '@moult/cli';
import { synthesiseCluster } from '@moult/cluster-stack';
import { infraPostgresV2 } from '@moult/infra-postgres-v2/internal';
import { postgres } from '@moult/postgres-probe/service';
import { postgresClientPorts } from '@moult/postgres-probe/internal';
import { identity } from './identity.js';

/** PostgreSQL 17.12 on Debian 13, from image v3. The release is frozen: a test compares its Terraform with a golden file. */
export const infraPostgresV3: ClusterRelease = {
  ...identity,
  service: postgres,
  baseImage: 'debian-13-amd64-*',
  userData: '#!/bin/sh\n',
  clientPorts: postgresClientPorts,
  synthesise: synthesiseCluster,
  previous: infraPostgresV2,
};
