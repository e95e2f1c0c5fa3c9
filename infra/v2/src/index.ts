import { type ClusterRelease, consulService } from '@moult/cli';
import { synthesiseCluster } from '@moult/cluster-stack';
import { consulAgentPorts } from '@moult/consul-probe/internal';
import { infraV1 } from '@moult/infra-v1/internal';
import { identity } from './identity.js';

/** Consul on Debian 12, from image v2. The release is frozen: a test compares its Terraform with a golden file. */
export const infraV2: ClusterRelease = {
  ...identity,
  service: consulService,
  baseImage: 'debian-12-amd64-*',
  userData: '#!/bin/sh\n',
  clientPorts: consulAgentPorts,
  synthesise: synthesiseCluster,
  previous: infraV1,
};
