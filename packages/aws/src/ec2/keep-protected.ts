import {
  ModifyInstanceAttributeCommand,
  type ModifyInstanceAttributeCommandInput,
} from '@aws-sdk/client-ec2';
import type { Call } from '@moult/rolling-upgrade/internal';
import { fenced } from '../calls/fence.js';
import type { InstanceFacts } from './instance.js';
import type { Ec2Parts } from './machines.js';
import { readProtection } from './protection.js';
import { tagKeys, tagOf } from './tags.js';
import { describeVolumes } from './volume.js';

/**
 * Copies termination and stop protection from a node's old instance to the one that now has its data. This is not done at launch, because a
 * replacement that fails its test must be terminated. The old instance stays protected until its owner changes that.
 */
export async function keepProtected(
  { ec2, ec2Reads, site, now }: Ec2Parts,
  call: Call,
  old: Pick<InstanceFacts, 'id' | 'tags'>,
): Promise<void> {
  const { protection, stopProtection } = (await readProtection(ec2Reads, [old.id])).get(old.id) ?? {};
  if (protection !== 'on' && stopProtection !== 'on') return;
  const volume = site.nodes.find(({ name }) => name === tagOf(old.tags, tagKeys.node))?.volumeId;
  if (volume === undefined) return;
  const [seen] = await describeVolumes(ec2Reads, { Filters: [{ Name: 'volume-id', Values: [volume] }] });
  if (seen?.attachment.kind !== 'attached' || seen.attachment.instance === old.id) return;
  const InstanceId = seen.attachment.instance;
  // EC2 changes only one attribute per call.
  const change = (what: Omit<ModifyInstanceAttributeCommandInput, 'InstanceId'>): Promise<unknown> =>
    ec2.send(fenced(new ModifyInstanceAttributeCommand({ InstanceId, ...what }), call, now));
  if (protection === 'on') await change({ DisableApiTermination: { Value: true } });
  if (stopProtection === 'on') await change({ DisableApiStop: { Value: true } });
}
