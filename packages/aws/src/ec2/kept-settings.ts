import type {
  _InstanceType,
  ResponseLaunchTemplateData,
  RunInstancesCommandInput,
  Tag,
} from '@aws-sdk/client-ec2';
import type { InstanceSettings } from './instance-settings.js';
import { keptRoot } from './kept-root.js';

type Request = Partial<RunInstancesCommandInput>;

/** The manual changes to a node's instance that are carried over to its replacement. */
export interface KeptSettings {
  readonly request: Request;
  /** Launch parameters that refer to other resources, such as security groups, which the operator's IAM policy may not allow using. */
  readonly uses: Request;
  readonly tags: {
    readonly instance: Readonly<Record<string, string>>;
    readonly volume: Readonly<Record<string, string>>;
    readonly networkInterface: Readonly<Record<string, string>>;
  };
}

/** The inputs for launching a replacement instance, apart from its launch template. */
interface Wanted {
  /** The size of the image's root volume, in GiB. */
  readonly rootGiB?: number | undefined;
  /** An explicitly requested type, which overrides the template's and the old instance's. */
  readonly instanceType?: string | undefined;
}

/** No settings to carry over, for a node that had no instance. */
export const nothingKept: KeptSettings = {
  request: {},
  uses: {},
  tags: { instance: {}, volume: {}, networkInterface: {} },
};

/**
 * Finds the manual changes to an instance by comparing it with the launch template version that it came from. If the next template version
 * changes the same setting, the template wins. If the next version cannot be read, only tags are kept. Pure.
 */
export function keptSettings(
  old: InstanceSettings,
  next: ResponseLaunchTemplateData | undefined,
  { rootGiB, instanceType }: Wanted = {},
): KeptSettings {
  const tags = keptTags(old);
  if (next === undefined) return { ...nothingKept, tags };
  // If the template version that the instance was launched from is gone, only differences from EC2's defaults count as manual changes.
  const { instance, template: was = {} } = old;
  const type = instanceType ?? kept<string>(instance.InstanceType, was.InstanceType, next.InstanceType);
  // CPU credits, CPU options and bandwidth weighting apply only to the same instance type.
  const isSameType = instance.InstanceType === (type ?? next.InstanceType);
  return {
    request: {
      ...(type === undefined ? {} : { InstanceType: type as _InstanceType }),
      ...changed(ofAnyType, { old, was, next }),
      ...(isSameType ? changed(ofOneType, { old, was, next }) : {}),
      ...(isSameType ? processors(instance.CpuOptions, old.type, next) : {}),
      ...keptRoot(rootOf(old), next.BlockDeviceMappings?.[0], rootGiB),
    },
    uses: {
      ...groups(old, was, next),
      ...changed(placement, { old, was, next }),
      ...licences(instance, next),
    },
    tags,
  };
}

function keptTags(old: InstanceSettings): KeptSettings['tags'] {
  return {
    instance: userTags((old.instance.Tags ?? []).filter(({ Key = '' }) => isReadableKey(Key))),
    volume: userTags(rootOf(old)?.Tags ?? []),
    networkInterface: userTags(old.interfaceTags),
  };
}

type Template = ResponseLaunchTemplateData;

/** Returns the instance's value of a setting if it was changed manually, unless the new launch template version changes that setting too. */
function kept<Value>(
  now: Value | undefined,
  previous: Value | undefined,
  next: Value | undefined,
): Value | undefined {
  return now === undefined || now === previous || next !== previous ? undefined : now;
}

/** A setting that has the same name in a RunInstances request and in a launch template. */
interface Setting {
  readonly at: readonly [field: string, member?: string];
  /** EC2's default, which applies if the template omits the setting. */
  readonly usual?: string | boolean;
  readonly now: (old: InstanceSettings) => string | number | boolean | undefined;
}

const ofAnyType: readonly Setting[] = [
  { at: ['Monitoring', 'Enabled'], usual: false, now: ({ instance }) => isMonitored(instance.Monitoring) },
  { at: ['InstanceInitiatedShutdownBehavior'], usual: 'stop', now: (old) => old.shutdownBehavior },
  {
    at: ['MaintenanceOptions', 'AutoRecovery'],
    usual: 'default',
    now: ({ instance }) => instance.MaintenanceOptions?.AutoRecovery,
  },
  // The metadata endpoint and its tags are never carried over, because an instance needs them to find its node.
  { at: ['MetadataOptions', 'HttpTokens'], now: ({ instance }) => instance.MetadataOptions?.HttpTokens },
  {
    at: ['MetadataOptions', 'HttpPutResponseHopLimit'],
    now: ({ instance }) => instance.MetadataOptions?.HttpPutResponseHopLimit,
  },
  {
    at: ['MetadataOptions', 'HttpProtocolIpv6'],
    usual: 'disabled',
    now: ({ instance }) => instance.MetadataOptions?.HttpProtocolIpv6,
  },
  {
    at: ['PrivateDnsNameOptions', 'HostnameType'],
    usual: 'ip-name',
    now: ({ instance }) => instance.PrivateDnsNameOptions?.HostnameType,
  },
  {
    at: ['PrivateDnsNameOptions', 'EnableResourceNameDnsARecord'],
    usual: false,
    now: ({ instance }) => instance.PrivateDnsNameOptions?.EnableResourceNameDnsARecord,
  },
  {
    at: ['PrivateDnsNameOptions', 'EnableResourceNameDnsAAAARecord'],
    usual: false,
    now: ({ instance }) => instance.PrivateDnsNameOptions?.EnableResourceNameDnsAAAARecord,
  },
];

const ofOneType: readonly Setting[] = [
  // The account's default for CPU credits is not queried, so the instance's current setting is always carried over.
  { at: ['CreditSpecification', 'CpuCredits'], now: ({ credits }) => credits },
  {
    at: ['NetworkPerformanceOptions', 'BandwidthWeighting'],
    usual: 'default',
    now: ({ instance }) => instance.NetworkPerformanceOptions?.BandwidthWeighting,
  },
  { at: ['EbsOptimized'], usual: false, now: ({ instance }) => instance.EbsOptimized },
];

const placement: readonly Setting[] = [
  { at: ['Placement', 'GroupName'], usual: '', now: ({ instance }) => instance.Placement?.GroupName },
  { at: ['Placement', 'PartitionNumber'], now: ({ instance }) => instance.Placement?.PartitionNumber },
  { at: ['Placement', 'Tenancy'], usual: 'default', now: ({ instance }) => instance.Placement?.Tenancy },
  { at: ['Placement', 'HostId'], now: ({ instance }) => instance.Placement?.HostId },
  { at: ['Placement', 'Affinity'], usual: 'default', now: ({ instance }) => instance.Placement?.Affinity },
];

function isMonitored(monitoring: InstanceSettings['instance']['Monitoring']): boolean | undefined {
  const state = monitoring?.State;
  return state === undefined ? undefined : state === 'enabled' || state === 'pending';
}

interface Versions {
  readonly old: InstanceSettings;
  readonly was: Template;
  readonly next: Template;
}

/** The launch parameters for those of the settings that were changed manually. */
function changed(settings: readonly Setting[], { old, was, next }: Versions): Request {
  const request: Record<string, unknown> = {};
  for (const { at, usual, now } of settings) {
    const [field, member] = at;
    const value = kept<unknown>(now(old), valueAt(was, at) ?? usual, valueAt(next, at) ?? usual);
    if (value === undefined) continue;
    // Send every member of a nested setting such as `MetadataOptions`, because EC2 does not document whether it merges them with the launch
    // template's.
    request[field] = member === undefined ? value : { ...membersOf(next, field), [member]: value };
    if (member !== undefined) next = { ...next, [field]: request[field] };
  }
  return request;
}

function valueAt(template: Template, [field, member]: Setting['at']): unknown {
  return member === undefined
    ? (template as Record<string, unknown>)[field]
    : membersOf(template, field)[member];
}

/** The members of a template's field, without `State`, which is a read-only status of the metadata options. */
function membersOf(template: Template, field: string): Readonly<Record<string, unknown>> {
  const members = (template as Record<string, Record<string, unknown> | undefined>)[field] ?? {};
  return Object.fromEntries(Object.entries(members).filter(([name]) => name !== 'State'));
}

/** Carries over a reduced number of CPU cores or threads, which owners set for licensing or for steadier latency. */
function processors(
  { CoreCount, ThreadsPerCore }: NonNullable<InstanceSettings['instance']['CpuOptions']> = {},
  type: InstanceSettings['type'],
  next: Template,
): Request {
  if (next.CpuOptions !== undefined || type?.cores === undefined) return {};
  if (CoreCount === undefined || ThreadsPerCore === undefined) return {};
  const isUsual = CoreCount === type.cores && ThreadsPerCore === type.threadsPerCore;
  return isUsual ? {} : { CpuOptions: { CoreCount, ThreadsPerCore } };
}

/** Keeps manually added security groups, in addition to the template's. */
function groups({ instance }: InstanceSettings, previous: Template, next: Template): Request {
  const own = next.SecurityGroupIds ?? [];
  const known = new Set([...own, ...(previous.SecurityGroupIds ?? [])]);
  const added = (instance.SecurityGroups ?? []).flatMap(({ GroupId = '' }) =>
    GroupId === '' || known.has(GroupId) ? [] : [GroupId],
  );
  return added.length === 0 ? {} : { SecurityGroupIds: [...own, ...added] };
}

/** Keeps the licences that License Manager has added to the running instance. */
function licences({ Licenses = [] }: InstanceSettings['instance'], next: Template): Request {
  const own = next.LicenseSpecifications ?? [];
  const known = new Set(own.map(({ LicenseConfigurationArn }) => LicenseConfigurationArn));
  const added = Licenses.filter(({ LicenseConfigurationArn }) => !known.has(LicenseConfigurationArn));
  return added.length === 0 ? {} : { LicenseSpecifications: [...own, ...added] };
}

function rootOf({ instance, volumes }: InstanceSettings): InstanceSettings['volumes'][number] | undefined {
  const { BlockDeviceMappings = [], RootDeviceName } = instance;
  const id = BlockDeviceMappings.find(({ DeviceName }) => DeviceName === RootDeviceName)?.Ebs?.VolumeId;
  return volumes.find(({ VolumeId }) => VolumeId === id);
}

/** Whether a tag key is valid on an instance that exposes its tags in the metadata (EC2 user guide, "Tag restrictions"). */
export function isReadableKey(key: string): boolean {
  return /^[0-9a-zA-Z\-_+=,.@:]{1,255}$/.test(key);
}

/** Tags that are neither AWS's own nor Moult's. */
export function userTags(tags: readonly Tag[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    tags.flatMap(({ Key = '', Value = '' }) => (/^(aws|moult):/.test(Key) ? [] : [[Key, Value] as const])),
  );
}
