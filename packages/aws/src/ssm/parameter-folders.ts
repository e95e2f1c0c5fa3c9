/** The folders of a cluster's SSM parameters, under `/moult/ENVIRONMENT/`. */
export interface ParameterFolders {
  /** The secrets that its nodes read. */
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
 * The folder of the keys of a cluster's backups, which outlives the other three. The operator policy covers it as a prefix match of the
 * operators' folder, and no cluster can have its name. Pure.
 */
export function backupKeyFolder(cluster: string): string {
  return `${parameterFolders(cluster).operators}-backups`;
}
