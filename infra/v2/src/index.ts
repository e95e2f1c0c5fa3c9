import { consulAgentPorts, consulService, type InfraRelease } from '@moult/cli';
import { synthesiseCluster } from '@moult/cluster-stack';
import { infraV1 } from '@moult/infra-v1';
import { identity } from './identity.js';

/** Consul on Debian 12, from image v2. The release is frozen: a test compares its Terraform with a golden file. */
export const infraV2: InfraRelease = {
  ...identity,
  service: consulService,
  baseImage: 'debian-12-amd64-*',
  userData: '#!/bin/sh\n',
  clientPorts: consulAgentPorts,
  synthesise: synthesiseCluster,
  previous: infraV1,
};
