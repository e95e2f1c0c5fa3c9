/** The role name of a new cluster. It includes the region, because IAM names are global, and fits IAM's limit of 64 characters. */
export function regionalRole({
  environment,
  cluster,
  region,
}: {
  readonly environment: string;
  readonly cluster: string;
  readonly region: string;
}): string {
  return `${environment}-${cluster}-${region}`;
}

/** The instance profile without permissions, for launches that specify no other. */
export const defaultProfile = 'default_instance_profile';
