import type { S3Client } from '@aws-sdk/client-s3';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { readStackState } from '../session/stack-state.js';

/** Reads a cluster's description from its Terraform state in S3. Throws if the state is missing or describes no cluster. */
export async function readStackDescription(
  s3: S3Client,
  at: { readonly bucket: string; readonly environment: string; readonly cluster: string },
): Promise<ClusterDescription> {
  const { bucket, environment, cluster } = at;
  const key = `terraform/${environment}/${cluster}`;
  const state = await readStackState(s3, { bucket, key });
  if (state?.lastKnown == null) throw new Error(`s3://${bucket}/${key} does not describe a cluster`);
  return state.lastKnown;
}
