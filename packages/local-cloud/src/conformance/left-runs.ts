import type { AutoScalingClient } from '@aws-sdk/client-auto-scaling';
import {
  DescribeInstancesCommand,
  DescribeKeyPairsCommand,
  GetSubnetCidrReservationsCommand,
  paginateDescribeTags,
  type EC2Client,
} from '@aws-sdk/client-ec2';
import {
  DeleteInstanceProfileCommand,
  DeleteRoleCommand,
  type IAMClient,
  paginateListRoles,
  RemoveRoleFromInstanceProfileCommand,
} from '@aws-sdk/client-iam';
import { kindOf, type Made, nothingMade, rolePath, runKey } from './ledger.js';
import { isGone, removeAll } from './remove-all.js';
import { removeGroupsOfRuns } from './remove-groups.js';
import { parseRunName, type Run } from './run-name.js';

/** Clients for the account in which the conformance runs took place. */
export interface Account {
  readonly ec2: EC2Client;
  readonly scaling: AutoScalingClient;
  readonly iam: IAMClient;
}

/** Removes the resources of finished runs and returns the runs' names. Rejects if a resource cannot be removed. */
export async function removeLeftRuns(
  { ec2, scaling, iam }: Account,
  isOver: (run: Run) => boolean,
): Promise<readonly string[]> {
  const isLeft = (name: string): boolean => {
    const run = parseRunName(name);
    return run !== undefined && isOver(run);
  };
  // Groups go first, because they would replace terminated instances.
  const groups = await removeGroupsOfRuns(scaling, isLeft);
  const runs = [...(await listResourcesByRun(ec2))].filter(([name]) => isLeft(name));
  for (const [, made] of runs) {
    await addUntagged(ec2, made);
    await removeAll(ec2, made);
  }
  const roles = await removeRoles(iam, isLeft);
  return [...new Set([...runs.map(([name]) => name), ...groups, ...roles])];
}

/** Lists the tagged resources of every run, by run name. */
async function listResourcesByRun(client: EC2Client): Promise<ReadonlyMap<string, Made>> {
  const runs = new Map<string, Made>();
  const madeBy = (name: string): Made => {
    const made = runs.get(name) ?? nothingMade();
    runs.set(name, made);
    return made;
  };
  const Filters = [{ Name: 'key', Values: [runKey] }];
  for await (const { Tags = [] } of paginateDescribeTags({ client }, { Filters })) {
    for (const { ResourceId = '', ResourceType = '', Value = '' } of Tags) {
      const kind = kindOf(ResourceType);
      // Key pairs are listed separately below, because they are deleted by name and DescribeTags returns only their id.
      if (kind !== undefined && kind !== 'keyPairs') madeBy(Value)[kind].push(ResourceId);
    }
  }
  for (const { key, run } of await listKeyPairsOfRuns(client)) madeBy(run).keyPairs.push(key);
  return runs;
}

async function listKeyPairsOfRuns(
  ec2: EC2Client,
): Promise<readonly { readonly key: string; readonly run: string }[]> {
  const Filters = [{ Name: 'tag-key', Values: [runKey] }];
  const { KeyPairs = [] } = await ec2.send(new DescribeKeyPairsCommand({ Filters }));
  return KeyPairs.flatMap(({ KeyName: key = '', Tags = [] }) =>
    Tags.flatMap(({ Key, Value: run = '' }) => (Key === runKey ? [{ key, run }] : [])),
  );
}

/** Adds a run's untagged resources: instances launched from a template, and reservations in its subnets. */
async function addUntagged(ec2: EC2Client, made: Made): Promise<void> {
  if (made.vpcs.length > 0) {
    const Filters = [{ Name: 'vpc-id', Values: made.vpcs }];
    const { Reservations = [] } = await ec2.send(new DescribeInstancesCommand({ Filters }));
    const ids = Reservations.flatMap(({ Instances = [] }) => Instances).flatMap(
      ({ InstanceId }) => InstanceId ?? [],
    );
    made.instances.push(...ids.filter((id) => !made.instances.includes(id)));
  }
  for (const subnet of made.subnets) {
    const ids = await listReservations(ec2, subnet);
    made.reservations.push(...ids.filter((id) => !made.reservations.includes(id)));
  }
}

/** Lists a subnet's reservations. The subnet may already be deleted, because its tags remain visible for a while. */
async function listReservations(ec2: EC2Client, SubnetId: string): Promise<readonly string[]> {
  try {
    const { SubnetIpv4CidrReservations = [] } = await ec2.send(
      new GetSubnetCidrReservationsCommand({ SubnetId }),
    );
    return SubnetIpv4CidrReservations.flatMap(({ SubnetCidrReservationId }) => SubnetCidrReservationId ?? []);
  } catch (cause) {
    if (isGone(cause)) return [];
    throw cause;
  }
}

/** Removes the roles and instance profiles of finished runs, which are named after their run. */
async function removeRoles(client: IAMClient, isLeft: (name: string) => boolean): Promise<readonly string[]> {
  const names: string[] = [];
  for await (const { Roles = [] } of paginateListRoles({ client }, { PathPrefix: rolePath }))
    names.push(...Roles.flatMap(({ RoleName }) => RoleName ?? []).filter(isLeft));
  for (const name of names) await removeRole(client, name);
  return names;
}

/** Removes a role and the instance profile of the same name, ignoring those already deleted. */
export async function removeRole(iam: IAMClient, name: string): Promise<void> {
  const gone = (cause: unknown): void => {
    if (!(cause instanceof Error && cause.name.startsWith('NoSuchEntity'))) throw cause;
  };
  const InstanceProfileName = name;
  await iam
    .send(new RemoveRoleFromInstanceProfileCommand({ InstanceProfileName, RoleName: name }))
    .catch(gone);
  await iam.send(new DeleteInstanceProfileCommand({ InstanceProfileName })).catch(gone);
  await iam.send(new DeleteRoleCommand({ RoleName: name })).catch(gone);
}
