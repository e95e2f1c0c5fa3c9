import {
  type AutoScalingClient,
  type AutoScalingGroup,
  DescribeLaunchConfigurationsCommand,
  type Instance,
} from '@aws-sdk/client-auto-scaling';
import { DescribeLaunchTemplateVersionsCommand, type EC2Client } from '@aws-sdk/client-ec2';

/** A version of a launch template, or a launch configuration. */
export type LaunchSource =
  | { readonly template: string; readonly version: string }
  | { readonly configuration: string };

/** The settings with which a group would launch an instance now. */
export interface LaunchSettings {
  readonly source: LaunchSource;
  readonly image: string;
  readonly isSpot: boolean;
  /** The devices for which each instance gets a new volume. */
  readonly devices: readonly string[];
}

/** Names a launch source. Plans store this text, and compare it with observations. Pure. */
export function nameLaunchSource(source: LaunchSource): string {
  return 'configuration' in source
    ? `the launch configuration ${source.configuration}`
    : `version ${source.version} of the launch template ${source.template}`;
}

/** Reverses {@link nameLaunchSource}. Pure. */
export function parseLaunchSource(name: string): LaunchSource {
  const [, version, template] = /^version (\S+) of the launch template (.*)$/.exec(name) ?? [];
  if (version !== undefined && template !== undefined) return { template, version };
  return { configuration: name.replace(/^the launch configuration /, '') };
}

/** Names the source of an instance. AWS no longer names a launch configuration that was deleted. Pure. */
export function nameInstanceSource({ LaunchTemplate, LaunchConfigurationName }: Instance): string {
  if (LaunchConfigurationName !== undefined)
    return nameLaunchSource({ configuration: LaunchConfigurationName });
  const { LaunchTemplateId: template, Version: version } = LaunchTemplate ?? {};
  return template === undefined || version === undefined
    ? 'a source that no longer exists'
    : nameLaunchSource({ template, version });
}

/** Reads a group's launch template or launch configuration, with `$Latest`, `$Default` and an image parameter resolved. */
export async function readLaunchSettings(
  { scaling, ec2 }: { readonly scaling: AutoScalingClient; readonly ec2: EC2Client },
  group: AutoScalingGroup,
): Promise<LaunchSettings> {
  const { LaunchConfigurationName: configuration, MixedInstancesPolicy: mixed } = group;
  if (configuration !== undefined) return readConfiguration(scaling, configuration);
  const { LaunchTemplateId, Version = '$Default' } =
    group.LaunchTemplate ?? mixed?.LaunchTemplate?.LaunchTemplateSpecification ?? {};
  return readTemplate(ec2, LaunchTemplateId ?? '', Version);
}

async function readTemplate(
  ec2: EC2Client,
  template: string,
  version: string,
  more: { readonly ResolveAlias?: true } = {},
): Promise<LaunchSettings> {
  const which = { LaunchTemplateId: template, Versions: [version], ...more };
  const { LaunchTemplateVersions: [found] = [] } = await ec2.send(
    new DescribeLaunchTemplateVersionsCommand(which),
  );
  if (found?.LaunchTemplateData === undefined)
    throw new Error(`${nameLaunchSource({ template, version })} does not exist`);
  const { ImageId = '', InstanceMarketOptions, BlockDeviceMappings = [] } = found.LaunchTemplateData;
  // Resolving a parameter needs a permission of its own, so it is requested only for a template that names one.
  if (ImageId.startsWith('resolve:ssm:') && more.ResolveAlias === undefined)
    return readTemplate(ec2, template, String(found.VersionNumber), { ResolveAlias: true });
  return {
    source: { template, version: String(found.VersionNumber) },
    image: ImageId,
    isSpot: InstanceMarketOptions?.MarketType === 'spot',
    devices: BlockDeviceMappings.flatMap(({ DeviceName }) => DeviceName ?? []),
  };
}

async function readConfiguration(scaling: AutoScalingClient, configuration: string): Promise<LaunchSettings> {
  const which = new DescribeLaunchConfigurationsCommand({ LaunchConfigurationNames: [configuration] });
  const { LaunchConfigurations: [found] = [] } = await scaling.send(which);
  if (found === undefined) throw new Error(`${nameLaunchSource({ configuration })} does not exist`);
  const { ImageId = '', SpotPrice = '', BlockDeviceMappings = [] } = found;
  return {
    source: { configuration },
    image: ImageId,
    isSpot: SpotPrice !== '',
    devices: BlockDeviceMappings.flatMap(({ DeviceName }) => DeviceName ?? []),
  };
}

/** The settings of a group with which Moult cannot tell which instance the group launches, or for how long it stays. Pure. */
export function listUnsupportedSettings(
  group: AutoScalingGroup,
  { isSpot }: Pick<LaunchSettings, 'isSpot'>,
): readonly string[] {
  const { MixedInstancesPolicy: mixed = {}, DesiredCapacityType = 'units', WarmPoolConfiguration } = group;
  const overrides = mixed.LaunchTemplate?.Overrides ?? [];
  const { OnDemandPercentageAboveBaseCapacity: onDemand = 100 } = mixed.InstancesDistribution ?? {};
  const settings = {
    'has a warm pool, whose instances come from an earlier template': WarmPoolConfiguration !== undefined,
    'uses Spot Instances, which EC2 may take away during the run': isSpot || onDemand < 100,
    'has weighted capacity, so it may launch more or less than one successor':
      DesiredCapacityType !== 'units' ||
      overrides.some(({ WeightedCapacity = '1' }) => WeightedCapacity !== '1'),
    'has several launch templates, so a successor may come from any of them': overrides.some(
      (one) => one.LaunchTemplateSpecification !== undefined,
    ),
  };
  return Object.entries(settings).flatMap(([says, applies]) =>
    applies ? `${group.AutoScalingGroupName ?? ''} ${says}` : [],
  );
}
