import type { PolicyDocument } from '@moult/aws/internal';
import { type Laboratory, listAuthorizations, listDenials } from '@moult/laboratory';

/** The differences between an IAM policy and an operator's recorded calls. */
export interface Compared {
  readonly denied: readonly string[];
  /** Actions in the policy that no call needed. */
  readonly needless: readonly string[];
}

/** Actions that an operator needs only in situations that the recorded life cycle does not cover. */
const onlyElsewhere: ReadonlySet<string> = new Set([
  // `status` reads EC2's status checks.
  'ec2:DescribeInstanceStatus',
  'ec2:DescribeVolumeStatus',
  // Checks for an unfinished modification before a data volume is changed.
  'ec2:DescribeVolumesModifications',
  // Clears DeleteOnTermination if it was set on a data volume.
  'ec2:ModifyInstanceAttribute',
  // Updates the SSH rule when the operator's address changes.
  'ec2:ModifySecurityGroupRules',
  // Enlarges data volumes.
  'ec2:ModifyVolume',
  // Stops an instance that holds a data volume, with the strategy `replace` or if it is unreachable.
  'ec2:StopInstances',
]);

/** Compares the output of `policy` with the calls of a principal, and the nodes' role with the calls of the nodes. */
export function comparePolicy({ cloud }: Laboratory, caller: string, printed: string): Compared {
  const policy = JSON.parse(printed) as PolicyDocument;
  const account = { accountId: cloud.accountId, region: cloud.region, paths: new Map<string, string>() };
  const asked = cloud.calls({ caller }).flatMap((call) => listAuthorizations(call, account));
  const needed = new Set(asked.map(({ action }) => action));
  const allowed = new Set(policy.Statement.flatMap(({ Action }) => Action));
  return {
    denied: listDenials(cloud.calls(), account, (principal) => (principal === caller ? [policy] : undefined)),
    needless: [...allowed].filter((action) => !needed.has(action) && !onlyElsewhere.has(action)),
  };
}
