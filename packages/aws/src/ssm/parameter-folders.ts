/** The folders of a cluster's SSM parameters, under `/moult/ENVIRONMENT/`. */
export interface ParameterFolders {
  /** The folder of the secrets that the cluster's nodes read. */
  readonly nodes: string;
  /** The secrets that only operators may read: signing keys, passwords, and the record of applications' access. */
  readonly operators: string;
  /** The outputs that other Terraform stacks read. */
  readonly outputs: string;
}

/** The three folders of a cluster. Roles of its nodes may read the first one and no other. Pure. */
export function parameterFolders(cluster: string): ParameterFolders {
  return { nodes: cluster, operators: `${cluster}-access`, outputs: `${cluster}-outputs` };
}

/**
 * The SSM folder for the encryption keys of a cluster's backups, which outlives the cluster's other folders. Its name starts with that of
 * the operators' folder, so the same wildcard in the operator policy covers it. No cluster can have this name. Pure.
 */
export function backupKeyFolder(cluster: string): string {
  return `${parameterFolders(cluster).operators}-backups`;
}
