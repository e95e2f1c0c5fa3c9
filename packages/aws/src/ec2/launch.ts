import {
  type Instance,
  ModifyInstanceAttributeCommand,
  RunInstancesCommand,
  type RunInstancesCommandInput,
} from '@aws-sdk/client-ec2';
import { done } from '@moult/rolling-upgrade';
import type { Call, EffectOf, Outcome } from '@moult/rolling-upgrade/internal';
import { fenced } from '../calls/fence.js';
import { type ClusterSite, instanceTags, type NodeSite, ownerFilters, ownerTags } from './cluster.js';
import { describeInstances } from './instance.js';
import { type KeptSettings, nothingKept } from './kept-settings.js';
import type { Ec2Parts } from './machines.js';
import { readCarriedSettings, findPreviousInstance } from './previous-instance.js';
import { detectAddressLoss, describeLostAddress } from './public-address.js';
import { tagKeys, toTags } from './tags.js';

/**
 * Launches an instance from the pinned template version, or returns the one that this token launched before, even if terminated. It looks
 * the token up by tag first, because EC2 forgets a ClientToken and a run may resume days later. The ClientToken covers a tag that is not
 * visible yet. Manual changes to the node's previous instance are carried over.
 * https://docs.aws.amazon.com/ec2/latest/devguide/ec2-api-idempotency.html
 */
export async function launch(parts: Ec2Parts, effect: EffectOf<'launch'>, call: Call): Promise<Outcome> {
  const { ec2Reads, site } = parts;
  const node = site.nodes.find((one) => one.name === effect.node);
  if (node?.zone !== effect.zone) {
    const where = node === undefined ? 'no such node' : `it in ${node.zone}`;
    return {
      kind: 'refused',
      because: `${effect.node} is to be launched in ${effect.zone}; the cluster has ${where}.`,
    };
  }
  const byToken = { Name: `tag:${tagKeys.token}`, Values: [call.token] };
  const [known] = await describeInstances(ec2Reads, { Filters: [...ownerFilters(site), byToken] });
  if (known?.state === 'terminated') return done({ instance: known.id });
  const previous = await findPreviousInstance(ec2Reads, site, {
    node: node.name,
    template: effect.template,
    token: call.token,
  });
  const launched =
    known === undefined
      ? await launchAfter(parts, previous, { effect, call, node })
      : done({ instance: known.id });
  if (launched.kind === 'done' && previous?.SourceDestCheck === false) {
    await forward(parts, call, String(launched.result['instance']));
  }
  return launched;
}

interface Launch {
  readonly effect: EffectOf<'launch'>;
  readonly call: Call;
  readonly node: NodeSite;
  readonly kept: KeptSettings;
}

/** Launches the replacement, unless it would be unreachable because its subnet no longer assigns public addresses. */
async function launchAfter(
  parts: Ec2Parts,
  previous: Instance | undefined,
  what: Omit<Launch, 'kept'>,
): Promise<Outcome> {
  const { ec2Reads, site } = parts;
  const isGiven = previous === undefined || site.network?.publicAddresses === 'yes';
  const lost = isGiven ? null : await detectAddressLoss(ec2Reads, previous);
  if (lost !== null && lost.otherRoute === null)
    return { kind: 'refused', because: describeLostAddress(lost) };
  return run(parts, { ...what, kept: await readCarriedSettings(ec2Reads, previous, what.effect) });
}

async function run(parts: Ec2Parts, what: Launch): Promise<Outcome> {
  const { kept, node } = what;
  let id: string | undefined;
  try {
    id = await send(parts, what, kept.uses);
  } catch (error) {
    // An earlier attempt with this token already launched an instance, with different carried-over settings. A retry will find that
    // instance by its tag.
    if (kept !== nothingKept && isNamed(error, 'IdempotentParameterMismatch')) {
      return { kind: 'again', because: `The machine that was launched for ${node.name} is not visible yet.` };
    }
    // The node may already be down, so launch again without the carried-over resources that the operator is not authorized to use. The plan
    // has warned about this.
    if (Object.keys(kept.uses).length === 0 || !isNamed(error, 'UnauthorizedOperation')) throw error;
    id = await send(parts, what, {});
  }
  // EC2 returned no instance id although the launch succeeded. A retry with the same idempotency token will find the instance.
  if (id === undefined) return { kind: 'unknown', because: 'EC2 launched an instance and returned no id.' };
  return done({ instance: id });
}

async function send(
  { ec2, now, site }: Ec2Parts,
  what: Launch,
  uses: KeptSettings['uses'],
): Promise<string | undefined> {
  const { effect, call, node, kept } = what;
  const command = new RunInstancesCommand({
    ...kept.request,
    ...placed(site, node, uses),
    MinCount: 1,
    MaxCount: 1,
    ClientToken: call.token,
    LaunchTemplate: { LaunchTemplateId: effect.template, Version: String(effect.templateVersion) },
    // The plan's image applies, even if the template names another one.
    ImageId: effect.image,
    TagSpecifications: tagSpecifications(site, what),
  });
  const { Instances = [] } = await ec2.send(fenced(command, call, now));
  return Instances[0]?.InstanceId;
}

/**
 * The RunInstances parameters for the subnet and security groups. In an existing VPC they go inside a network interface specification,
 * which is needed to control the public address; EC2 then rejects them outside it, even in the template.
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_RunInstances.html
 */
function placed(
  { network, securityGroupId }: ClusterSite,
  { subnetId: SubnetId }: NodeSite,
  uses: KeptSettings['uses'],
): Partial<RunInstancesCommandInput> {
  if (network === undefined || securityGroupId === undefined) return { ...uses, SubnetId };
  const { SecurityGroupIds = [], ...others } = uses;
  const card = {
    DeviceIndex: 0,
    SubnetId,
    Groups: [...new Set([securityGroupId, ...SecurityGroupIds])],
    AssociatePublicIpAddress: network.publicAddresses === 'yes',
    DeleteOnTermination: true,
  };
  return { ...others, NetworkInterfaces: [card] };
}

function isNamed(error: unknown, code: string): boolean {
  return error instanceof Error && error.name === code;
}

function tagSpecifications(site: Ec2Parts['site'], { effect, call, node, kept }: Launch) {
  // The root volume gets no node tag: that tag is how a node's data volume is found.
  const made = { ...ownerTags(site), [tagKeys.token]: call.token };
  const version = String(effect.templateVersion);
  const own = { ...instanceTags(site, node), ...made, [tagKeys.templateVersion]: version };
  // A manually changed `Name` is kept, but the tags that the image reads are always Moult's.
  const { Name = node.name } = kept.tags.instance;
  return [
    { ResourceType: 'instance' as const, Tags: toTags({ ...kept.tags.instance, ...own, Name }) },
    { ResourceType: 'volume' as const, Tags: toTags({ ...kept.tags.volume, ...made }) },
    // The interface is tagged so that IAM can restrict address moves to the cluster's interfaces.
    { ResourceType: 'network-interface' as const, Tags: toTags({ ...kept.tags.networkInterface, ...made }) },
  ];
}

/** Disables the source/destination check, for which RunInstances has no parameter. */
async function forward({ ec2, now }: Ec2Parts, call: Call, InstanceId: string): Promise<void> {
  const command = new ModifyInstanceAttributeCommand({ InstanceId, SourceDestCheck: { Value: false } });
  await ec2.send(fenced(command, call, now));
}
