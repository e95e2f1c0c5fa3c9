import { type ClusterRelease, consulService } from '@moult/cli';
import { synthesiseCluster } from '@moult/cluster-stack';
import { consulAgentPorts } from '@moult/consul-probe/internal';
import { identity } from './identity.js';

/** Consul on Debian 11, from image v1. The release is frozen: a test compares its Terraform with a golden file. */
export const infraV1: ClusterRelease = {
  ...identity,
  service: consulService,
  baseImage: 'debian-11-amd64-*',
  userData: '#!/bin/sh\n',
  clientPorts: consulAgentPorts,
  synthesise: synthesiseCluster,
};
