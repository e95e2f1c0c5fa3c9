import type { z } from 'zod';
import type { Context } from '../context.js';
import type { GroupSettings } from '../model/scaling-group.js';
import { leaf, members } from '../protocol/read-xml.js';
import type { templateReference } from '../launch/request.js';
import { invalid } from './request.js';

/** The settings in a request to create or update a group. */
export interface SettingsRequest {
  readonly LaunchTemplate?: z.output<typeof templateReference> | undefined;
  readonly VPCZoneIdentifier?: string | undefined;
  readonly AvailabilityZones?: readonly string[] | undefined;
  readonly MinSize?: number | undefined;
  readonly MaxSize?: number | undefined;
  readonly DesiredCapacity?: number | undefined;
  readonly HealthCheckType?: string | undefined;
  readonly HealthCheckGracePeriod?: number | undefined;
}

/**
 * Merges a request into an Auto Scaling group's current settings, which are empty for a new group. Throws for unknown subnets and
 * templates, and for contradictory sizes.
 */
export async function mergeSettings(
  context: Context,
  request: SettingsRequest,
  current: Partial<GroupSettings> = {},
): Promise<GroupSettings> {
  const { LaunchTemplate: reference, HealthCheckType, HealthCheckGracePeriod } = request;
  const template = reference === undefined ? current.template : await findTemplate(context, reference);
  if (template === undefined) throw invalid('Valid requests must contain a LaunchTemplate.');
  const locations = (await resolveLocations(context, request)) ?? current.locations;
  if (locations === undefined) throw invalid('At least one Availability Zone or VPC Subnet is required.');
  return {
    template,
    locations,
    ...sizesFrom(request, current),
    healthCheckType: HealthCheckType ?? current.healthCheckType ?? 'EC2',
    graceSeconds: HealthCheckGracePeriod ?? current.graceSeconds ?? 0,
  };
}

/**
 * Resolves an Auto Scaling group's sizes. If the request omits the desired capacity, it is clamped to the new minimum and maximum, as in
 * `UpdateAutoScalingGroup`. Pure.
 */
export function sizesFrom(
  request: SettingsRequest,
  current: Partial<GroupSettings>,
): Pick<GroupSettings, 'desired' | 'max' | 'min'> {
  const min = request.MinSize ?? current.min;
  const max = request.MaxSize ?? current.max;
  if (min === undefined || max === undefined) throw invalid('MinSize and MaxSize are required.');
  const desired = request.DesiredCapacity ?? Math.min(max, Math.max(min, current.desired ?? min));
  if (desired < min || desired > max)
    throw invalid(
      `Desired capacity:${desired} must be between the specified min size:${min} and max size:${max}`,
    );
  return { min, max, desired };
}

async function resolveLocations(
  { networks }: Context,
  { VPCZoneIdentifier = '', AvailabilityZones = [] }: SettingsRequest,
): Promise<GroupSettings['locations'] | undefined> {
  if (VPCZoneIdentifier === '')
    return AvailabilityZones.length === 0 ? undefined : AvailabilityZones.map((zone) => ({ zone }));
  const subnets = await Promise.all(VPCZoneIdentifier.split(',').map((id) => networks.subnet(id.trim())));
  return subnets.map(({ placement: { zone, subnetId } }) => ({ zone, subnetId }));
}

async function findTemplate(
  { plane, launches }: Context,
  { LaunchTemplateId, LaunchTemplateName, Version: version = '$Default' }: z.output<typeof templateReference>,
): Promise<GroupSettings['template']> {
  const found = members(await plane.ec2('DescribeLaunchTemplates', {}), 'launchTemplates')
    .map((one) => ({ id: leaf(one, 'launchTemplateId'), name: leaf(one, 'launchTemplateName') }))
    .find(({ id, name }) => id === LaunchTemplateId || name === LaunchTemplateName);
  if (found === undefined) throw invalid('The specified launch template does not exist.');
  // This lookup is only for validation: it throws if the launch template has no such version.
  await launches.template({ id: found.id, version });
  return { ...found, version };
}
