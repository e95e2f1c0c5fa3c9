import { type Clients, type InstanceRoleFound, listInstanceRoles } from '@moult/aws/internal';

/** Cluster roles, classified by the command's region, because IAM is global. */
export interface ClusterRoles {
  readonly own: readonly InstanceRoleFound[];
  /** Roles whose region is unknown. They may be in use elsewhere, so they are not removed. */
  readonly unplaced: readonly string[];
}

/** Finds the roles of one cluster, of an environment (`cluster` null), or of all environments (`environment` null too). */
export async function findClusterRoles(
  { iam, ec2Reads }: Pick<Clients, 'iam' | 'ec2Reads'>,
  of: { readonly environment: string | null; readonly cluster: string | null },
): Promise<ClusterRoles> {
  const here = await ec2Reads.config.region();
  const roles = (await listInstanceRoles(iam)).filter(
    ({ environment, cluster }) =>
      (of.environment === null || environment === of.environment) &&
      (of.cluster === null || cluster === of.cluster),
  );
  return {
    own: roles.filter(({ region }) => region === here),
    unplaced: roles.filter(({ region }) => region === null).map(({ name }) => name),
  };
}

/** A line for each role that is kept because its region is unknown. Pure. */
export function unplacedLines(names: readonly string[]): readonly string[] {
  return names.map(
    (name) => `role ${name} is kept: the region of its cluster cannot be determined from its policy`,
  );
}
