import {
  AssignPrivateIpAddressesCommand,
  ModifyInstanceAttributeCommand,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import { done } from '@moult/rolling-upgrade';
import type { Call, EffectOf, Outcome } from '@moult/rolling-upgrade/internal';
import { fenced } from '../calls/fence.js';
import { foreignOwner } from './cluster.js';
import { describeInstance, type InstanceFacts } from './instance.js';
import { keepProtected } from './keep-protected.js';
import type { Ec2Parts } from './machines.js';
import { tagKeys, tagOf } from './tags.js';
import { describeVolumes } from './volume.js';

/**
 * Terminates one of the cluster's instances. It first clears DeleteOnTermination on every additional volume, except those that came from
 * the image, and terminates only after a new description confirms that.
 */
export async function terminate(
  parts: Ec2Parts,
  effect: EffectOf<'terminate'>,
  call: Call,
): Promise<Outcome> {
  const { ec2, ec2Reads, site, now } = parts;
  const seen = await describeInstance(ec2Reads, effect.instance);
  const refusal = foreignOwner(site, seen);
  if (refusal !== null) return refusal;
  if (seen.state === 'terminated' || seen.state === 'shutting-down') return done();
  const launched = await listImageVolumes(parts, seen);
  const stakes = volumesAtRisk(seen, launched);
  if (stakes.length > 0) {
    await ec2.send(fenced(keep(seen.id, stakes), call, now));
    const after = volumesAtRisk(await describeInstance(ec2Reads, seen.id), launched);
    // EC2 may still report the old DeleteOnTermination value, so the run retries until the change is visible.
    if (after.length > 0) {
      const volumes = after.map(({ volume }) => volume).join(', ');
      return { kind: 'again', because: `${volumes} would still be deleted with ${seen.id}.` };
    }
  }
  await parkAddress(parts, call, seen);
  await keepProtected(parts, call, seen);
  await ec2.send(fenced(new TerminateInstancesCommand({ InstanceIds: [seen.id] }), call, now));
  return done();
}

/**
 * Moves a service address from an instance to a placeholder network interface until the node's next instance exists. In an existing VPC,
 * any resource could otherwise take the address after the termination.
 */
async function parkAddress(
  { ec2, site, now }: Ec2Parts,
  call: Call,
  { interface: card, zone }: InstanceFacts,
): Promise<void> {
  const NetworkInterfaceId = site.network?.holders[zone];
  const own = new Set(site.nodes.map(({ serviceAddress }) => serviceAddress));
  const PrivateIpAddresses = (card?.addresses ?? []).filter((address) => own.has(address));
  if (NetworkInterfaceId === undefined || PrivateIpAddresses.length === 0) return;
  const back = { NetworkInterfaceId, PrivateIpAddresses, AllowReassignment: true };
  await ec2.send(fenced(new AssignPrivateIpAddressesCommand(back), call, now));
}

type Device = InstanceFacts['data'][number];

/**
 * The disposable volumes that came from the instance's image, recognized by the launch's token tag. Volumes that were attached later lack
 * it, and a node's data volume is never included.
 */
async function listImageVolumes(
  { ec2Reads, site }: Ec2Parts,
  { data, tags }: InstanceFacts,
): Promise<ReadonlySet<string>> {
  const token = tagOf(tags, tagKeys.token);
  const ofNodes = new Set(site.nodes.map(({ volumeId }) => volumeId));
  const others = data.filter((one) => one.endsWithInstance === 'yes' && !ofNodes.has(one.volume));
  if (token === undefined || others.length === 0) return new Set();
  const Values = others.map(({ volume }) => volume);
  const volumes = await describeVolumes(ec2Reads, { Filters: [{ Name: 'volume-id', Values }] });
  const own = volumes.filter(
    (one) => tagOf(one.tags, tagKeys.token) === token && tagOf(one.tags, tagKeys.node) === undefined,
  );
  return new Set(own.map(({ id }) => id));
}

/** The volumes that terminating the instance would, or might, wrongly delete. */
function volumesAtRisk({ data }: InstanceFacts, launched: ReadonlySet<string>): readonly Device[] {
  return data.filter((one) => one.endsWithInstance !== 'no' && !launched.has(one.volume));
}

function keep(id: string, devices: readonly Device[]): ModifyInstanceAttributeCommand {
  return new ModifyInstanceAttributeCommand({
    InstanceId: id,
    BlockDeviceMappings: devices.map(({ device }) => ({
      DeviceName: device,
      Ebs: { DeleteOnTermination: false },
    })),
  });
}
