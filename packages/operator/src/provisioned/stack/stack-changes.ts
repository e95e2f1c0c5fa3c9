import type { S3Client } from '@aws-sdk/client-s3';
import type { ClusterDescription } from '@moult/cluster-stack';
import type { TerraformChange } from '@moult/report';
import { readStackState, type StackState } from '../session/stack-state.js';

/** A stack as its state describes it. */
export interface StackSeen {
  readonly description: ClusterDescription;
  /** A digest of each resource's attributes, by Terraform address. */
  readonly resources: ReadonlyMap<string, string>;
}

/** Reads a cluster's Terraform state from S3. Throws if the state is missing or describes no cluster. */
export async function readStack(
  s3: S3Client,
  at: { readonly bucket: string; readonly environment: string; readonly cluster: string },
): Promise<StackSeen> {
  const { bucket, environment, cluster } = at;
  const key = `terraform/${environment}/${cluster}`;
  const stack = stackIn(await readStackState(s3, { bucket, key }));
  if (stack === null) throw new Error(`s3://${bucket}/${key} does not describe a cluster`);
  return stack;
}

/** The stack in a Terraform state. Null if it describes none. Pure. */
function stackIn(state: StackState | null): StackSeen | null {
  if (state?.lastKnown == null) return null;
  return { description: state.lastKnown, resources: state.digests };
}

/** The resources that differ between two states, including those that Terraform only refreshed. Kept for released programs. Pure. */
export function stackChanges(before: StackSeen, after: StackSeen): readonly TerraformChange[] {
  const addresses = [...new Set([...before.resources.keys(), ...after.resources.keys()])].sort();
  return addresses.flatMap((address): TerraformChange[] => {
    const [was, is] = [before.resources.get(address), after.resources.get(address)];
    if (was === is) return [];
    if (was === undefined) return [{ address, action: 'create' }];
    return [{ address, action: is === undefined ? 'delete' : 'update' }];
  });
}
