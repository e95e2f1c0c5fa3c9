import { imagePolicy, type PolicyDocument } from '@moult/aws/internal';
import { partitionOf } from '@moult/cluster-stack/internal';
import { type DefinedCluster, resolveDefinedCluster } from '../../locate/defined-cluster.js';
import { loadClusters, selectClusters } from '../../definition/load.js';
import { imageIdentity } from '../../definition/resolved.js';
import { locationOf } from '../build/build-context.js';

/** `build` skips an adopted cluster. IAM rejects a policy without statements, so this one repeats a read of the cluster's own policy. */
const adoptedImagePolicy: PolicyDocument = {
  Version: '2012-10-17',
  Statement: [{ Sid: 'FindImage', Effect: 'Allow', Action: ['ec2:DescribeImages'], Resource: ['*'] }],
};

/** Derives the IAM policy that `build --locked` needs in an environment from the definition and the lock file. */
export async function deriveImagePolicy(cluster: DefinedCluster): Promise<PolicyDocument> {
  if (cluster.adopted !== null) return adoptedImagePolicy;
  const { region } = locationOf(cluster);
  const users = [cluster, ...(await findOwners(cluster))];
  return imagePolicy({
    partition: partitionOf(region),
    region,
    image: imageIdentity(cluster.definition).name,
    kmsKeys: users.flatMap(({ access }) => access.kmsKey ?? []),
  });
}

/** The environments in the account and region of the pinned image. One of them has built it with its key. */
async function findOwners({
  invocation,
  definition,
  pinned,
}: DefinedCluster): Promise<readonly DefinedCluster[]> {
  if (pinned === null) return [];
  const written = selectClusters(await loadClusters(invocation.folder), {
    cluster: definition.name,
    environment: undefined,
  });
  const all = await Promise.all(
    written.flatMap((one) =>
      Object.keys(one.environments).map((name) => resolveDefinedCluster(invocation, one, name)),
    ),
  );
  return all.filter(
    ({ access: { account = pinned.account, region = pinned.region } }) =>
      account === pinned.account && region === pinned.region,
  );
}
