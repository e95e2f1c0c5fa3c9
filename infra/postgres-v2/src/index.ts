import { type InfraRelease, postgresClientPorts, postgresService } from '@moult/cli';
import { synthesiseCluster } from '@moult/cluster-stack';
import { infraPostgresV1 } from '@moult/infra-postgres-v1';
import { identity } from './identity.js';

/** PostgreSQL 15.20 on Debian 13, from image v2. The release is frozen: a test compares its Terraform with a golden file. */
export const infraPostgresV2: InfraRelease = {
  ...identity,
  service: postgresService,
  baseImage: 'debian-13-amd64-*',
  userData: '#!/bin/sh\n',
  clientPorts: postgresClientPorts,
  synthesise: synthesiseCluster,
  previous: infraPostgresV1,
};
