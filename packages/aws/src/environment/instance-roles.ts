import {
  DeleteInstanceProfileCommand,
  DeleteRoleCommand,
  DeleteRolePolicyCommand,
  DetachRolePolicyCommand,
  GetInstanceProfileCommand,
  GetRoleCommand,
  GetRolePolicyCommand,
  type IAMClient,
  ListRoleTagsCommand,
  paginateListAttachedRolePolicies,
  paginateListInstanceProfiles,
  paginateListRolePolicies,
  paginateListRoles,
  RemoveRoleFromInstanceProfileCommand,
  type Tag,
} from '@aws-sdk/client-iam';
import { tagKeys } from '../ec2/tags.js';

/** A cluster's IAM role and instance profile. They share a name, and their path identifies the cluster. */
export interface InstanceRoleFound {
  readonly name: string;
  readonly environment: string;
  readonly cluster: string;
  /** The cluster's region, since IAM is global. Null if neither the path nor the policy reveals it. */
  readonly region: string | null;
  readonly expires: string | undefined;
}

/** The IAM path of all cluster roles, because IAM lists by path and not by tag. */
const rolePath = '/moult/';

/**
 * Lists the roles and instance profiles of all clusters; a killed run may have left one without the other. IAM listings omit tags
 * (https://docs.aws.amazon.com/IAM/latest/APIReference/API_ListInstanceProfiles.html), so each is read separately for the expiry that
 * `sweep` needs.
 */
export async function listInstanceRoles(iam: IAMClient): Promise<readonly InstanceRoleFound[]> {
  const found = await listRoles(iam);
  for await (const { InstanceProfiles = [] } of paginateListInstanceProfiles({ client: iam }, below)) {
    for (const { InstanceProfileName = '', Path } of InstanceProfiles) {
      // Skip an instance profile whose role has already been read, because both have the same name and tags.
      if (found.has(InstanceProfileName)) continue;
      const profile = await readListed(iam.send(new GetInstanceProfileCommand({ InstanceProfileName })));
      if (profile === null) continue;
      found.set(InstanceProfileName, roleFound(InstanceProfileName, Path, profile.InstanceProfile?.Tags));
    }
  }
  return [...found.values()];
}

async function listRoles(iam: IAMClient): Promise<Map<string, InstanceRoleFound>> {
  const found = new Map<string, InstanceRoleFound>();
  for await (const { Roles = [] } of paginateListRoles({ client: iam }, below)) {
    for (const { RoleName = '', Path } of Roles) {
      const role = await readListed(iam.send(new ListRoleTagsCommand({ RoleName })));
      if (role === null) continue;
      const one = roleFound(RoleName, Path, role.Tags);
      found.set(RoleName, { ...one, region: one.region ?? (await readRegionFromPolicy(iam, RoleName)) });
    }
  }
  return found;
}

/**
 * Reads a listed role or profile; null if it has been deleted since. IAM authorises the read of a deleted one by its bare name, which the
 * operator's policy denies for other clusters. A denial does not prove the deletion, so that one stays listed, without tags.
 */
function readListed<Value extends object>(call: Promise<Value>): Promise<Partial<Value> | null> {
  return ignoreMissing(call).catch((error: unknown) => {
    if (error instanceof Error && error.name.startsWith('AccessDenied')) return {};
    throw error;
  });
}

const below = { PathPrefix: rolePath };

/**
 * Derives a role's region from the SSM parameter ARNs in its inline policy, for older roles whose IAM path has no region. Null if the
 * policy is missing or unreadable.
 */
async function readRegionFromPolicy(iam: IAMClient, name: string): Promise<string | null> {
  try {
    const policy = new GetRolePolicyCommand({ RoleName: name, PolicyName: name });
    const { PolicyDocument = '' } = await iam.send(policy);
    return /"arn:[\w-]+:ssm:([\w-]+):/.exec(decodeURIComponent(PolicyDocument))?.[1] ?? null;
  } catch {
    return null;
  }
}

/** Parses a role's path, such as `/moult/prod/consul/eu-central-1/`. Older paths have no region. */
function roleFound(name: string, path = '', tags: readonly Tag[] = []): InstanceRoleFound {
  const [, , environment = '', cluster = '', region = ''] = path.split('/');
  return {
    name,
    environment,
    cluster,
    region: region === '' ? null : region,
    expires: tags.find(({ Key }) => Key === tagKeys.expires)?.Value,
  };
}

/** Detaches a role's managed policies, because IAM refuses to delete a role that has any. */
export async function detachPolicies(iam: IAMClient, RoleName: string): Promise<void> {
  const detach = async (): Promise<void> => {
    for await (const page of paginateListAttachedRolePolicies({ client: iam }, { RoleName })) {
      for (const { PolicyArn } of page.AttachedPolicies ?? [])
        await ignoreMissing(iam.send(new DetachRolePolicyCommand({ RoleName, PolicyArn })));
    }
  };
  await ignoreMissing(detach());
}

/**
 * Deletes the instance profile, policies and role with this name. Idempotent. A missing one is skipped, because IAM authorises its deletion
 * by the bare name, which the operator's policy may only read.
 */
export async function removeInstanceRole(iam: IAMClient, name: string): Promise<void> {
  await removeInstanceProfile(iam, name);
  if (!(await isThere(iam.send(new GetRoleCommand({ RoleName: name }))))) return;
  await detachPolicies(iam, name);
  await ignoreMissing(removePolicies(iam, name));
  await ignoreMissing(iam.send(new DeleteRoleCommand({ RoleName: name })));
}

/** Deletes only the instance profile, and keeps its role. A partly created profile may have no role. */
export async function removeInstanceProfile(iam: IAMClient, name: string): Promise<void> {
  const found = await ignoreMissing(iam.send(new GetInstanceProfileCommand({ InstanceProfileName: name })));
  if (found === null) return;
  for (const { RoleName } of found.InstanceProfile?.Roles ?? []) {
    const ids = { InstanceProfileName: name, RoleName };
    await ignoreMissing(iam.send(new RemoveRoleFromInstanceProfileCommand(ids)));
  }
  await ignoreMissing(iam.send(new DeleteInstanceProfileCommand({ InstanceProfileName: name })));
}

async function removePolicies(iam: IAMClient, RoleName: string): Promise<void> {
  for await (const { PolicyNames = [] } of paginateListRolePolicies({ client: iam }, { RoleName })) {
    for (const PolicyName of PolicyNames)
      await iam.send(new DeleteRolePolicyCommand({ RoleName, PolicyName }));
  }
}

/** Resolves to null if IAM reports that the entity does not exist. */
export async function ignoreMissing<Value>(call: Promise<Value>): Promise<Value | null> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof Error && /NoSuchEntity/.test(error.name)) return null;
    throw error;
  }
}

/** Whether a role and an instance profile of one name exist. */
export async function findProfile(
  iam: IAMClient,
  name: string,
): Promise<{ readonly role: boolean; readonly profile: boolean }> {
  const role = await isThere(iam.send(new GetRoleCommand({ RoleName: name })));
  return {
    role,
    profile: await isThere(iam.send(new GetInstanceProfileCommand({ InstanceProfileName: name }))),
  };
}

async function isThere(call: Promise<object>): Promise<boolean> {
  return (await ignoreMissing(call)) !== null;
}
