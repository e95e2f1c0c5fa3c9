import { DescribeTagsCommand } from '@aws-sdk/client-ec2';
import { CreateAccessKeyCommand, CreateUserCommand } from '@aws-sdk/client-iam';
import { allows, type PolicyDocument } from '@moult/aws';
import type { CallRecord } from '@moult/local-cloud';
import { actionsOf, authorizationsOf } from './asked-of-iam.js';
import type { Laboratory } from '@moult/laboratory';

/** The differences between an IAM policy and an operator's recorded calls. */
export interface Compared {
  /** Recorded calls whose action the policy allows, but not on the resources that they used. */
  readonly denied: readonly string[];
  /** Actions that were needed and are not in the policy. */
  readonly missing: readonly string[];
  /** Actions in the policy that no call needed. */
  readonly needless: readonly string[];
}

/** Actions that an operator needs only in situations that the recorded life cycle does not cover. */
const onlyElsewhere: ReadonlySet<string> = new Set([
  // Waits for a restore's temporary volume to load its snapshot.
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

/** Records one IAM user's calls and their resources' tags, to compare them with the operator's policy. */
export class Permissions {
  readonly #lab: Laboratory;
  readonly #tags = new Map<string, Record<string, string>>();

  private constructor(lab: Laboratory) {
    this.#lab = lab;
  }

  /** Makes later commands run as a separate IAM user, whose name identifies their calls in the log. */
  static async watch(lab: Laboratory): Promise<Permissions> {
    const { iam } = lab.clients;
    await iam.send(new CreateUserCommand({ UserName: 'operator' }));
    const { AccessKey } = await iam.send(new CreateAccessKeyCommand({ UserName: 'operator' }));
    const { AccessKeyId = '', SecretAccessKey = '' } = AccessKey ?? {};
    lab.keys = { AWS_ACCESS_KEY_ID: AccessKeyId, AWS_SECRET_ACCESS_KEY: SecretAccessKey };
    return new Permissions(lab);
  }

  /** Records the tags of all current resources, so that they are known after the resources are deleted. */
  async look(): Promise<void> {
    const { Tags = [] } = await this.#lab.clients.ec2Reads.send(new DescribeTagsCommand({}));
    for (const { ResourceId = '', Key = '', Value = '' } of Tags) {
      this.#tags.set(ResourceId, { ...this.#tags.get(ResourceId), [Key]: Value });
    }
  }

  /** Compares the output of `policy` with the recorded calls. */
  compare(printed: string): Compared {
    const policy = JSON.parse(printed) as PolicyDocument;
    const calls = this.#lab.cloud.calls({ caller: 'user/operator' });
    const needed = new Set(calls.flatMap(actionsOf));
    const allowed = new Set(policy.Statement.flatMap(({ Action }) => Action));
    return {
      denied: calls.flatMap((call) => this.#denied(policy, call)),
      missing: [...needed].filter((action) => !allowed.has(action)),
      needless: [...allowed].filter((action) => !needed.has(action) && !onlyElsewhere.has(action)),
    };
  }

  #denied(policy: PolicyDocument, call: CallRecord): readonly string[] {
    const asked = authorizationsOf(call, this.#tags);
    return asked
      .filter((one) => !allows(policy, one))
      .map(({ action, resource, context }) => `${action} on ${resource} ${JSON.stringify(context)}`);
  }
}
