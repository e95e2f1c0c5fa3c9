import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClusterSpec } from '../cluster-spec.js';
import { synthesiseCluster } from '../synthesise.js';

/** A permanent three-node cluster with default settings. */
export const spec: ClusterSpec = {
  environment: 'prod',
  cluster: 'consul',
  release: 'infra-v1',
  region: 'eu-central-1',
  zones: ['eu-central-1a', 'eu-central-1b', 'eu-central-1c'],
  cidr: '10.77.0.0/16',
  nodes: 3,
  instanceType: 't3.small',
  imageId: 'ami-0123456789abcdef0',
  keyPair: 'operator',
  operatorCidr: '203.0.113.7/32',
  dataVolumeGiB: 8,
  userData: '#!/bin/sh\n',
  lifetime: { kind: 'lasting' },
  stateBucket: 'moult-state',
};

/** Resources by type and name. */
export type Resources = Record<string, Record<string, Record<string, unknown>>>;

/** Synthesizes a cluster's Terraform configuration, and returns its text and resources. */
export async function synthesise(of: ClusterSpec): Promise<{ text: string; resources: Resources }> {
  const outdir = await mkdtemp(join(tmpdir(), 'moult-synth-'));
  try {
    const text = await readFile(join(synthesiseCluster(of, outdir), 'cdk.tf.json'), 'utf8');
    return { text, resources: (JSON.parse(text) as { resource: Resources }).resource };
  } finally {
    await rm(outdir, { recursive: true, force: true });
  }
}
