import { CreateReplaceRootVolumeTaskCommand, type EC2Client } from '@aws-sdk/client-ec2';
import { failureOf, errorLine } from '../calls/failure-of.js';
import { ownerTags } from '../ec2/cluster.js';
import { toTags } from '../ec2/tags.js';
import { type AdoptedSite, siteOf } from './site.js';

/** The result of an EC2 dry run. `denied` means a missing permission, `rejected` any other refusal, and `unknown` an inconclusive response. */
export type ReplacementAnswer =
  | { readonly kind: 'allowed' }
  | { readonly kind: 'denied' | 'rejected' | 'unknown'; readonly because: string };

/**
 * Calls CreateReplaceRootVolumeTask with `DryRun`, which changes nothing. It sends the same tags as the real call, because an IAM policy
 * may depend on them. Omit `image` to check only the permission for the instance.
 */
export async function dryRunReplacement(
  ec2: EC2Client,
  site: AdoptedSite,
  { instance, image }: { readonly instance: string; readonly image?: string | undefined },
): Promise<ReplacementAnswer> {
  const command = new CreateReplaceRootVolumeTaskCommand({
    DryRun: true,
    InstanceId: instance,
    ImageId: image,
    DeleteReplacedRootVolume: false,
    TagSpecifications: [{ ResourceType: 'replace-root-volume-task', Tags: toTags(ownerTags(siteOf(site))) }],
  });
  try {
    await ec2.send(command);
    return { kind: 'unknown', because: 'EC2 did not treat the request as a dry run' };
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    if (error.name === 'DryRunOperation') return { kind: 'allowed' };
    const because = errorLine(error).replace(/\s*Encoded authorization failure message.*$/, '');
    if (error.name === 'UnauthorizedOperation') return { kind: 'denied', because };
    return { kind: failureOf(error).kind === 'refused' ? 'rejected' : 'unknown', because };
  }
}
