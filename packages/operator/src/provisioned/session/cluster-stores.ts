import type { EC2Client } from '@aws-sdk/client-ec2';
import { type Clients, ClusterSecrets, parameterFolders, type ParameterFolders } from '@moult/aws/internal';
import type { RunRecords } from '../../state/current-run.js';

/** Identifies a cluster within a region. */
export interface ClusterId {
  readonly environment: string;
  readonly cluster: string;
}

/** A cluster's SSM folders. */
export type SecretStores = Readonly<Record<keyof ParameterFolders, ClusterSecrets>>;

/** The clients and locations for reading a cluster's resources, records and secrets. Under the lease, build it from the leased session. */
export interface ClusterStores {
  readonly id: ClusterId;
  readonly ec2: EC2Client;
  readonly records: RunRecords;
  readonly secrets: SecretStores;
}

/** Creates the stores for a cluster's SSM folders. New secrets are tagged with `tags`, and with `expires` in a throwaway environment. */
export function secretStores(
  ssm: Clients['ssm'],
  id: ClusterId,
  expires: string | null,
  tags?: Readonly<Record<string, string>>,
): SecretStores {
  const store = (cluster: string): ClusterSecrets =>
    new ClusterSecrets(ssm, { ...id, cluster }, expires, tags);
  const { nodes, operators, outputs } = parameterFolders(id.cluster);
  return { nodes: store(nodes), operators: store(operators), outputs: store(outputs) };
}
