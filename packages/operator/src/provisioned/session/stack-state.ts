import { tryParseJson } from '@moult/service';
import { createHash } from 'node:crypto';
import type { S3Client } from '@aws-sdk/client-s3';
import { tryParseRecord } from '@moult/aws/internal';
import {
  type ClusterDescription,
  clusterDescriptionSchema,
  listStayingNodes,
  parseNodeNumber,
} from '@moult/cluster-stack/internal';
import { z } from 'zod';
import { type TerraformState, terraformStateSchema } from '../../state/terraform-state-schema.js';
import { readObject } from '../../account/read-object.js';
import type { ClusterId } from './cluster-stores.js';

/** A cluster's Terraform state, read from S3 without starting Terraform. */
export interface StackState {
  /** The cluster's description; null if the stack is incomplete (never fully applied, or partly destroyed). */
  readonly description: ClusterDescription | null;
  /** The stack's last description, even if it is incomplete. */
  readonly lastKnown: ClusterDescription | null;
  /** Ids of everything the state holds. */
  readonly ids: ReadonlySet<string>;
  /** Maps AWS resource ids to their Terraform addresses, such as `vol-…` to `aws_ebs_volume.data_…`. */
  readonly addresses: ReadonlyMap<string, string>;
  /** The Terraform addresses of volumes whose creation was interrupted. They exist, but Terraform would replace them. */
  readonly taintedVolumes: readonly string[];
  /** Names of the instance role and of its profile; null where the state has none. */
  readonly role: string | null;
  readonly profile: string | null;
  /** A digest of the whole state file. It changes with every write, because the state has a serial number. */
  readonly revision: string;
  /** The resources that Terraform refreshes before it plans. */
  readonly resources: readonly StateResource[];
}

/** One resource in Terraform's state. */
export interface StateResource {
  /** The Terraform resource type, such as `aws_vpc`, or `data.aws_ami` for a data source. */
  readonly type: string;
  /** The resource's attributes under Terraform's names, such as `route_table_id`. */
  readonly attributes: Readonly<Record<string, unknown>>;
}

/** The key of a cluster's Terraform state in the state bucket. Pure. */
export function stateKeyOf({ environment, cluster }: ClusterId): string {
  return `terraform/${environment}/${cluster}`;
}

/** Reads the state of a stack; null when there is none. Throws an Error that names the object if it is damaged, or has the output of a newer Moult. */
export async function readStackState(
  s3: S3Client,
  at: { readonly bucket: string; readonly key: string },
): Promise<StackState | null> {
  const text = await readObject(s3, at.bucket, at.key);
  if (text === null) return null;
  const where = `s3://${at.bucket}/${at.key}`;
  const parsed = terraformStateSchema.safeParse(tryParseJson(text));
  if (!parsed.success) throw new Error(`${where} is not a Terraform state: ${z.prettifyError(parsed.error)}`);
  // Safety rule: the output of a newer Moult is refused, because a stack without a valid output counts as unfinished.
  const output = JSON.stringify(parsed.data.outputs['cluster']?.value ?? null);
  const described = tryParseRecord(`the output "cluster" in ${where}`, output, clusterDescriptionSchema);
  const seen = classifyState(parsed.data, described.kind === 'parsed' ? described.value : null);
  return { ...seen, revision: createHash('sha256').update(text).digest('hex') };
}

function classifyState(
  { resources }: TerraformState,
  lastKnown: ClusterDescription | null,
): Omit<StackState, 'revision'> {
  const addresses = new Map<string, string>();
  for (const { mode, type, name, instances } of resources) {
    const id = instances[0]?.attributes?.id ?? '';
    if (mode === 'managed' && id !== '') addresses.set(id, `${type}.${name}`);
  }
  // Looks up a resource's id by its type. The IAM role and the instance profile have the same id, so the map by id holds only one of them.
  const nameOf = (wanted: string): string | null =>
    resources.find(({ mode, type }) => mode === 'managed' && type === wanted)?.instances[0]?.attributes?.id ??
    null;
  return {
    description: lastKnown !== null && isWhole(lastKnown, addresses) ? lastKnown : null,
    lastKnown,
    taintedVolumes: resources.flatMap(({ type, name, instances }) =>
      type === 'aws_ebs_volume' && instances[0]?.status === 'tainted' ? [`${type}.${name}`] : [],
    ),
    role: nameOf('aws_iam_role'),
    profile: nameOf('aws_iam_instance_profile'),
    ids: new Set(addresses.keys()),
    addresses,
    resources: resources.flatMap(({ mode, type, instances }) =>
      instances.map(({ attributes }) => ({
        type: mode === 'managed' ? type : `${mode}.${type}`,
        attributes: { ...attributes },
      })),
    ),
  };
}

/** Maps the Terraform resource address of each data volume to its EBS volume id. Pure. */
export function volumesIn(state: Pick<StackState, 'addresses'> | null): ReadonlyMap<string, string> {
  const all = [...(state?.addresses ?? [])];
  return new Map(
    all.flatMap(([id, address]) => (address.startsWith('aws_ebs_volume.') ? [[address, id]] : [])),
  );
}

/** Like {@link volumesIn}, for the nodes after the first `count`. Pure. */
export function findSurplusVolumes(
  state: Pick<StackState, 'addresses'> | null,
  count: number,
): ReadonlyMap<string, string> {
  return new Map([...volumesIn(state)].filter(([address]) => parseNodeNumber(address) > count));
}

/**
 * Whether every resource that Terraform's outputs name is still in its state. The outputs alone prove nothing, because they outlive their
 * resources.
 */
function isWhole(
  { nodes, vpcId, launchTemplate, network, resize }: ClusterDescription,
  addresses: ReadonlyMap<string, string>,
): boolean {
  // An existing VPC and its subnets are not in the state, so the network interfaces that hold the service addresses are required instead.
  const around =
    network === undefined
      ? [vpcId, ...nodes.map(({ subnetId }) => subnetId)]
      : Object.values(network.holders);
  const needed = [
    launchTemplate.id,
    ...around,
    ...listStayingNodes(nodes, resize).map(({ volumeId }) => volumeId),
  ];
  return needed.every((id) => addresses.has(id));
}
