import { consulAgentPorts, consulService, type InfraRelease } from '@moult/cli';
import { synthesiseCluster } from '@moult/cluster-stack';
import { identity } from './identity.js';

/** Consul on Debian 11, from image v1. The release is frozen: a test compares its Terraform with a golden file. */
export const infraV1: InfraRelease = {
  ...identity,
  service: consulService,
  baseImage: 'debian-11-amd64-*',
  userData: '#!/bin/sh\n',
  clientPorts: consulAgentPorts,
  synthesise: synthesiseCluster,
};
