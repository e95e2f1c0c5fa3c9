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
  const found = new Map<string, InstanceRoleFound>();
  for await (const { Roles = [] } of paginateListRoles({ client: iam }, below)) {
    for (const { RoleName = '', Path } of Roles) {
      const { Tags } = await iam.send(new ListRoleTagsCommand({ RoleName }));
      const one = roleFound(RoleName, Path, Tags);
      found.set(
        RoleName,
        one.region === null ? { ...one, region: await regionFromPolicy(iam, RoleName) } : one,
      );
    }
  }
  for await (const { InstanceProfiles = [] } of paginateListInstanceProfiles({ client: iam }, below)) {
    for (const { InstanceProfileName = '', Path } of InstanceProfiles) {
      // Skip an instance profile whose role has already been read, because both have the same name and tags.
      if (found.has(InstanceProfileName)) continue;
      const tags = await tagsOfProfile(iam, InstanceProfileName);
      found.set(InstanceProfileName, roleFound(InstanceProfileName, Path, tags));
    }
  }
  return [...found.values()];
}

/** A profile's tags; empty if it has been deleted since it was listed. */
async function tagsOfProfile(iam: IAMClient, InstanceProfileName: string): Promise<readonly Tag[]> {
  const tags: Tag[] = [];
  const read = async (): Promise<void> => {
    const { InstanceProfile } = await iam.send(new GetInstanceProfileCommand({ InstanceProfileName }));
    tags.push(...(InstanceProfile?.Tags ?? []));
  };
  await ignoreMissing(read());
  return tags;
}

const below = { PathPrefix: rolePath };

/**
 * Derives a role's region from the SSM parameter ARNs in its inline policy, for older roles whose IAM path has no region. Null if the
 * policy is missing or unreadable.
 */
async function regionFromPolicy(iam: IAMClient, name: string): Promise<string | null> {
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

/** Deletes the instance profile, policies and role with this name. Idempotent. */
export async function removeInstanceRole(iam: IAMClient, name: string): Promise<void> {
  await removeInstanceProfile(iam, name);
  await detachPolicies(iam, name);
  await ignoreMissing(removePolicies(iam, name));
  await ignoreMissing(iam.send(new DeleteRoleCommand({ RoleName: name })));
}

/** Deletes only the instance profile, and keeps its role. A partly created profile may have no role. */
export async function removeInstanceProfile(iam: IAMClient, name: string): Promise<void> {
  for (const RoleName of await rolesIn(iam, name)) {
    const ids = { InstanceProfileName: name, RoleName };
    await ignoreMissing(iam.send(new RemoveRoleFromInstanceProfileCommand(ids)));
  }
  await ignoreMissing(iam.send(new DeleteInstanceProfileCommand({ InstanceProfileName: name })));
}

async function rolesIn(iam: IAMClient, name: string): Promise<readonly string[]> {
  const found: string[] = [];
  const read = async (): Promise<void> => {
    const { InstanceProfile } = await iam.send(new GetInstanceProfileCommand({ InstanceProfileName: name }));
    found.push(...(InstanceProfile?.Roles ?? []).map(({ RoleName = '' }) => RoleName));
  };
  await ignoreMissing(read());
  return found;
}

async function removePolicies(iam: IAMClient, RoleName: string): Promise<void> {
  for await (const { PolicyNames = [] } of paginateListRolePolicies({ client: iam }, { RoleName })) {
    for (const PolicyName of PolicyNames)
      await iam.send(new DeleteRolePolicyCommand({ RoleName, PolicyName }));
  }
}

async function ignoreMissing(call: Promise<unknown>): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (error instanceof Error && /NoSuchEntity/.test(error.name)) return;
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

async function isThere(call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    if (error instanceof Error && /NoSuchEntity/.test(error.name)) return false;
    throw error;
  }
}
