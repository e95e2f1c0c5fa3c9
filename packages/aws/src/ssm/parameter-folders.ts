/** Where parameters of a cluster lie, below `/moult/ENVIRONMENT/`. */
export interface ParameterFolders {
  /** What its nodes read. */
  readonly nodes: string;
  /** What only operators may read: keys that sign, passwords, and what was issued to applications. */
  readonly operators: string;
  /** What other stacks read. */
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
