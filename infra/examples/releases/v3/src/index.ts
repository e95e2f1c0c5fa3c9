import type { ClusterRelease } from '@moult/cli';
import { synthesiseCluster } from '@moult/cluster-stack';
import { consul } from '@moult/consul-probe/service';
import { consulClientPorts } from '@moult/consul-probe/internal';
import { infraV2 } from '@moult/infra-v2/internal';
import { identity } from './identity.js';

/**
 * Consul 2.1 on Debian 12, from image v3. Clients may use its API over the network, and new clusters require ACL tokens. The release is
 * frozen: a test compares its Terraform with a golden file.
 */
export const infraV3: ClusterRelease = {
  ...identity,
  service: consul,
  baseImage: 'debian-12-amd64-*',
  userData: '#!/bin/sh\n',
  synthesise: synthesiseCluster,
  access: 'tokens',
  clientPorts: consulClientPorts,
  previous: infraV2,
};
