import { type EC2Client, type Instance, paginateDescribeImages } from '@aws-sdk/client-ec2';
import type { EffectOf, Loss } from '@moult/rolling-upgrade/internal';
import { type ClusterSite, ownerFilters } from './cluster.js';
import { describeRawInstances, readSettings, readTemplateContents } from './instance-settings.js';
import { type KeptSettings, keptSettings, nothingKept } from './kept-settings.js';
import { lostSettings, type NodeOwns } from './lost-settings.js';
import { addressLoss, detectAddressLoss } from './public-address.js';
import { tagKeys, tagOf } from './tags.js';

/**
 * Finds the instance that a node had before this launch. That is its oldest live instance, since a newer one is a replacement that never
 * took over. If none is live, it is the last terminated one from the same launch template; a re-created cluster has a different template.
 */
export async function findPreviousInstance(
  ec2: EC2Client,
  site: ClusterSite,
  { node, template, token }: { readonly node: string; readonly template: string; readonly token: string },
): Promise<Instance | undefined> {
  const Filters = [...ownerFilters(site), { Name: `tag:${tagKeys.node}`, Values: [node] }];
  const others = (await describeRawInstances(ec2, Filters)).filter(
    ({ Tags }) => tagOf(Tags, tagKeys.token) !== token,
  );
  const byAge = others.sort((one, other) => startOf(one) - startOf(other));
  return (
    byAge.find(isAlive) ?? byAge.findLast(({ Tags }) => tagOf(Tags, 'aws:ec2launchtemplate:id') === template)
  );
}

function startOf({ LaunchTime }: Instance): number {
  return LaunchTime?.getTime() ?? 0;
}

function isAlive({ State }: Instance): boolean {
  return State?.Name !== 'terminated' && State?.Name !== 'shutting-down';
}

/** Reads the settings that a launch carries over from the previous instance. Rejects with EC2's error. */
export async function readCarriedSettings(
  ec2: EC2Client,
  previous: Instance | undefined,
  { template, templateVersion, image, instanceType }: Omit<EffectOf<'launch'>, 'kind' | 'node' | 'zone'>,
): Promise<KeptSettings> {
  if (previous === undefined) return nothingKept;
  const [templates, rootGiB] = await Promise.all([
    readTemplateContents(ec2, template),
    readRootSize(ec2, image),
  ]);
  const settings = await readSettings(ec2, previous, templates);
  return keptSettings(settings, templates.get(templateVersion), { rootGiB, instanceType });
}

/** The size of an image's root volume in GiB; undefined if EC2 does not report it. */
async function readRootSize(ec2: EC2Client, image: string): Promise<number | undefined> {
  for await (const { Images = [] } of paginateDescribeImages({ client: ec2 }, { ImageIds: [image] })) {
    for (const { BlockDeviceMappings = [], RootDeviceName } of Images) {
      const root = BlockDeviceMappings.find(({ DeviceName }) => DeviceName === RootDeviceName);
      if (root?.Ebs?.VolumeSize !== undefined) return root.Ebs.VolumeSize;
    }
  }
  return undefined;
}

/**
 * The manual changes that the replacements of these instances will lack, by instance id. `template` is the launch template that they came
 * from. Rejects with EC2's error.
 */
export async function listLostSettings(
  ec2: EC2Client,
  nodes: readonly (NodeOwns & { readonly name: string })[],
  {
    instances,
    template,
    instanceType,
    publicAddresses = 'no',
  }: {
    readonly instances: readonly string[];
    readonly template: string;
    /** The type of the replacements, if it was requested explicitly. */
    readonly instanceType?: string;
    /** `yes`: launches request a public address, regardless of the subnet's default. */
    readonly publicAddresses?: 'yes' | 'no';
  },
): Promise<ReadonlyMap<string, readonly Loss[]>> {
  if (instances.length === 0) return new Map();
  const [templates, found] = await Promise.all([
    readTemplateContents(ec2, template),
    describeRawInstances(ec2, [{ Name: 'instance-id', Values: [...instances] }]),
  ]);
  const read = found.map(async (instance): Promise<readonly (readonly [string, readonly Loss[]])[]> => {
    const name = tagOf(instance.Tags, tagKeys.node);
    const node = nodes.find((one) => one.name === name);
    if (node === undefined || instance.InstanceId === undefined) return [];
    const [settings, address] = await Promise.all([
      readSettings(ec2, instance, templates),
      publicAddresses === 'yes' ? null : detectAddressLoss(ec2, instance),
    ]);
    const losses = lostSettings(settings, node, instanceType);
    return [[instance.InstanceId, address === null ? losses : [...losses, addressLoss(address)]]];
  });
  return new Map((await Promise.all(read)).flat());
}
