import type { z } from 'zod';
import type { Context } from '../context.js';
import type { GroupSettings, LaunchSource, ScalingGroup } from '../model/scaling-group.js';
import { leaf, members } from '../protocol/read-xml.js';
import type { templateReference } from '../launch/request.js';
import { findConfiguration, invalid } from './request.js';

/** The settings in a request to create or update a group. */
export interface SettingsRequest {
  readonly LaunchTemplate?: z.output<typeof templateReference> | undefined;
  readonly LaunchConfigurationName?: string | undefined;
  readonly VPCZoneIdentifier?: string | undefined;
  readonly AvailabilityZones?: readonly string[] | undefined;
  readonly MinSize?: number | undefined;
  readonly MaxSize?: number | undefined;
  readonly DesiredCapacity?: number | undefined;
  readonly HealthCheckType?: string | undefined;
  readonly HealthCheckGracePeriod?: number | undefined;
}

/** The resources that a request names, if it names them. */
export interface References {
  readonly source: LaunchSource | undefined;
  readonly locations: GroupSettings['locations'] | undefined;
}

/** Looks up the subnets and the template or launch configuration of a request. Throws if one does not exist. */
export async function resolveReferences(context: Context, request: SettingsRequest): Promise<References> {
  const locations = await resolveLocations(context, request);
  return { locations, source: await resolveSource(context, request) };
}

/** Merges a request into an Auto Scaling group's current settings, which are empty for a new group. Throws for contradictory sizes. Pure. */
export function mergeSettings(
  request: SettingsRequest,
  references: References,
  current: Partial<GroupSettings> = {},
): GroupSettings {
  const { HealthCheckType, HealthCheckGracePeriod } = request;
  const source = references.source ?? current.source;
  if (source === undefined)
    throw invalid('Valid requests must contain either LaunchTemplate or LaunchConfigurationName.');
  const locations = references.locations ?? current.locations;
  if (locations === undefined) throw invalid('At least one Availability Zone or VPC Subnet is required.');
  return {
    source,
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

/**
 * Changes a group's desired capacity for instances that join or leave it.
 * @throws {ApiError} if the result is below the minimum or above the maximum size.
 */
export function adjustCapacity(group: ScalingGroup, change: number): void {
  const DesiredCapacity = group.settings.desired + change;
  group.settings = { ...group.settings, ...sizesFrom({ DesiredCapacity }, group.settings) };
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

async function resolveSource(
  context: Context,
  { LaunchTemplate: reference, LaunchConfigurationName: name }: SettingsRequest,
): Promise<LaunchSource | undefined> {
  if (name === undefined) return reference && findTemplate(context, reference);
  if (reference !== undefined)
    throw invalid('LaunchTemplate and LaunchConfigurationName cannot both be given.');
  findConfiguration(context, name);
  return { kind: 'configuration', name };
}

async function findTemplate(
  { plane, launches }: Context,
  { LaunchTemplateId, LaunchTemplateName, Version: version = '$Default' }: z.output<typeof templateReference>,
): Promise<LaunchSource> {
  const found = members(await plane.ec2('DescribeLaunchTemplates', {}), 'launchTemplates')
    .map((one) => ({ id: leaf(one, 'launchTemplateId'), name: leaf(one, 'launchTemplateName') }))
    .find(({ id, name }) => id === LaunchTemplateId || name === LaunchTemplateName);
  if (found === undefined) throw invalid('The specified launch template does not exist.');
  // This lookup is only for validation: it throws if the launch template has no such version.
  await launches.template({ id: found.id, version });
  return { kind: 'template', ...found, version };
}
