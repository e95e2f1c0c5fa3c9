import { CreateTagsCommand, DeleteTagsCommand, paginateDescribeTags } from '@aws-sdk/client-ec2';
import {
  TagInstanceProfileCommand,
  TagRoleCommand,
  UntagInstanceProfileCommand,
  UntagRoleCommand,
} from '@aws-sdk/client-iam';
import { AddTagsToResourceCommand, RemoveTagsFromResourceCommand } from '@aws-sdk/client-ssm';
import type { Clients } from '../calls/clients.js';
import { tagKeys, toTags } from '../ec2/tags.js';
import { parameterFolders } from '../ssm/parameter-folders.js';
import { ClusterSecrets } from '../ssm/secrets.js';

/** A cluster, and the names of its instance role and profile if they exist. */
interface TaggedCluster {
  readonly environment: string;
  readonly cluster: string;
  readonly role: string | null;
  readonly profile: string | null;
}

/** The tags to add or overwrite, and the keys to remove. */
interface TagChange {
  readonly set: Readonly<Record<string, string>>;
  readonly remove: readonly string[];
}

/** Changes tags on a cluster's EC2 resources, SSM parameters and instance role. Idempotent. Rejects with the error of AWS. */
export async function retagCluster(clients: Clients, owner: TaggedCluster, change: TagChange): Promise<void> {
  await retagEc2(clients, owner, change);
  await retagParameters(clients, owner, change);
  await retagRole(clients, owner, change);
}

async function retagEc2(
  { ec2Reads: ec2 }: Clients,
  owner: TaggedCluster,
  { set, remove }: TagChange,
): Promise<void> {
  const taggedWith = async (key: string, value: string): Promise<readonly string[]> => {
    const Filters = [
      { Name: 'key', Values: [key] },
      { Name: 'value', Values: [value] },
    ];
    const ids: string[] = [];
    for await (const { Tags = [] } of paginateDescribeTags({ client: ec2 }, { Filters }))
      ids.push(...Tags.flatMap(({ ResourceId }) => ResourceId ?? []));
    return ids;
  };
  const inEnvironment = new Set(await taggedWith(tagKeys.environment, owner.environment));
  const own = (await taggedWith(tagKeys.cluster, owner.cluster)).filter((id) => inEnvironment.has(id));
  // Tag one resource per call: EC2 lists the tags of deleted resources for a while, and one unknown id would fail a whole batch.
  for (const id of own) {
    try {
      if (remove.length > 0)
        await ec2.send(new DeleteTagsCommand({ Resources: [id], Tags: remove.map((Key) => ({ Key })) }));
      if (Object.keys(set).length > 0)
        await ec2.send(new CreateTagsCommand({ Resources: [id], Tags: toTags(set) }));
    } catch (error) {
      if (!(error instanceof Error && error.name.endsWith('.NotFound'))) throw error;
    }
  }
}

async function retagParameters(
  { ssm }: Clients,
  { environment, cluster }: TaggedCluster,
  { set, remove }: TagChange,
): Promise<void> {
  const Tags = Object.entries(set).map(([Key, Value]) => ({ Key, Value }));
  const { nodes, operators, outputs } = parameterFolders(cluster);
  for (const name of [nodes, operators, outputs]) {
    const folder = new ClusterSecrets(ssm, { environment, cluster: name });
    for (const parameter of await folder.list()) {
      const resource = { ResourceType: 'Parameter', ResourceId: `${folder.path}/${parameter}` } as const;
      if (remove.length > 0)
        await ssm.send(new RemoveTagsFromResourceCommand({ ...resource, TagKeys: [...remove] }));
      if (Tags.length > 0) await ssm.send(new AddTagsToResourceCommand({ ...resource, Tags }));
    }
  }
}

async function retagRole(
  { iam }: Clients,
  { role, profile }: TaggedCluster,
  { set, remove }: TagChange,
): Promise<void> {
  const [Tags, TagKeys] = [Object.entries(set).map(([Key, Value]) => ({ Key, Value })), [...remove]];
  if (role !== null) {
    if (TagKeys.length > 0) await iam.send(new UntagRoleCommand({ RoleName: role, TagKeys }));
    if (Tags.length > 0) await iam.send(new TagRoleCommand({ RoleName: role, Tags }));
  }
  if (profile !== null) {
    if (TagKeys.length > 0)
      await iam.send(new UntagInstanceProfileCommand({ InstanceProfileName: profile, TagKeys }));
    if (Tags.length > 0)
      await iam.send(new TagInstanceProfileCommand({ InstanceProfileName: profile, Tags }));
  }
}
