import {
  DescribeInstanceAttributeCommand,
  DescribeInstanceCreditSpecificationsCommand,
  type EC2Client,
  type Filter,
  type Instance,
  paginateDescribeInstances,
  paginateDescribeLaunchTemplateVersions,
  paginateDescribeNetworkInterfaces,
  paginateDescribeVolumes,
  type ResponseLaunchTemplateData,
  type Tag,
  type Volume,
} from '@aws-sdk/client-ec2';
import { findInstanceType, type InstanceTypeFound } from './instance-types.js';
import { tagKeys, tagOf } from './tags.js';

/** The contents of a launch template, by version. */
export type TemplateContents = ReadonlyMap<number, ResponseLaunchTemplateData>;

/** The settings of an instance that may have been changed since its launch. Those that could not be read are undefined. */
export interface InstanceSettings {
  readonly instance: Instance;
  /** The instance's volumes, including the root volume. */
  readonly volumes: readonly Volume[];
  /** The tags of the instance's primary network interface. */
  readonly interfaceTags: readonly Tag[];
  readonly credits: string | undefined;
  readonly shutdownBehavior: string | undefined;
  readonly type: InstanceTypeFound | null | undefined;
  /** The launch template version that the instance was launched from; undefined if unknown. */
  readonly template: ResponseLaunchTemplateData | undefined;
}

/** Instances as EC2 describes them, with every field. */
export async function describeRawInstances(ec2: EC2Client, Filters: Filter[]): Promise<readonly Instance[]> {
  const found: Instance[] = [];
  for await (const { Reservations = [] } of paginateDescribeInstances({ client: ec2 }, { Filters })) {
    found.push(...Reservations.flatMap(({ Instances = [] }) => Instances));
  }
  return found;
}

/** Every version of a launch template; empty if access is denied or the template is gone. */
export async function readTemplateContents(ec2: EC2Client, id: string): Promise<TemplateContents> {
  return (await readIfAllowed(readTemplateVersions(ec2, id))) ?? new Map();
}

async function readTemplateVersions(ec2: EC2Client, id: string): Promise<TemplateContents> {
  const found = new Map<number, ResponseLaunchTemplateData>();
  const pages = paginateDescribeLaunchTemplateVersions({ client: ec2 }, { LaunchTemplateId: id });
  for await (const { LaunchTemplateVersions = [] } of pages) {
    for (const { VersionNumber = 0, LaunchTemplateData = {} } of LaunchTemplateVersions)
      found.set(VersionNumber, LaunchTemplateData);
  }
  return found;
}

/** Reads an instance's settings with parallel calls. Rejects with EC2's error, unless a setting is merely denied or unavailable. */
export async function readSettings(
  ec2: EC2Client,
  instance: Instance,
  templates: TemplateContents,
): Promise<InstanceSettings> {
  const InstanceId = instance.InstanceId ?? '';
  const Attribute = 'instanceInitiatedShutdownBehavior';
  const type = instance.InstanceType ?? '';
  const [volumes, interfaceTags, credits, shutdown, typeFound] = await Promise.all([
    readIfAllowed(describeAttachedVolumes(ec2, instance)),
    readIfAllowed(readInterfaceTags(ec2, instance)),
    // Only burstable (`t`) types have CPU credits, and the call fails for other types.
    /^t\d/.test(type) ? readCreditOption(ec2, InstanceId) : undefined,
    readIfAllowed(ec2.send(new DescribeInstanceAttributeCommand({ InstanceId, Attribute }))),
    readIfAllowed(findInstanceType(ec2, type)),
  ]);
  const tags = instance.Tags;
  const version = tagOf(tags, tagKeys.templateVersion) ?? tagOf(tags, 'aws:ec2launchtemplate:version');
  return {
    instance,
    volumes: volumes ?? [],
    interfaceTags: interfaceTags ?? [],
    credits,
    shutdownBehavior: shutdown?.InstanceInitiatedShutdownBehavior?.Value,
    type: typeFound,
    template: templates.get(Number(version)),
  };
}

async function readCreditOption(ec2: EC2Client, id: string): Promise<string | undefined> {
  const command = new DescribeInstanceCreditSpecificationsCommand({ InstanceIds: [id] });
  return (await readIfAllowed(ec2.send(command)))?.InstanceCreditSpecifications?.[0]?.CpuCredits;
}

async function describeAttachedVolumes(
  ec2: EC2Client,
  { BlockDeviceMappings = [] }: Instance,
): Promise<readonly Volume[]> {
  const Values = BlockDeviceMappings.flatMap(({ Ebs }) => Ebs?.VolumeId ?? []);
  if (Values.length === 0) return [];
  const found: Volume[] = [];
  const which = { Filters: [{ Name: 'volume-id', Values }] };
  for await (const { Volumes = [] } of paginateDescribeVolumes({ client: ec2 }, which))
    found.push(...Volumes);
  return found;
}

async function readInterfaceTags(
  ec2: EC2Client,
  { NetworkInterfaces = [] }: Instance,
): Promise<readonly Tag[]> {
  const primary = NetworkInterfaces.find(({ Attachment }) => Attachment?.DeviceIndex === 0);
  if (primary?.NetworkInterfaceId === undefined) return [];
  const found: Tag[] = [];
  const which = { Filters: [{ Name: 'network-interface-id', Values: [primary.NetworkInterfaceId] }] };
  for await (const page of paginateDescribeNetworkInterfaces({ client: ec2 }, which))
    found.push(...(page.NetworkInterfaces ?? []).flatMap(({ TagSet = [] }) => TagSet));
  return found;
}

/** The errors for denied reads, and for attributes that no longer exist, such as those of a terminated instance. */
const unreadable: ReadonlySet<string> = new Set([
  'IncorrectInstanceState',
  'InvalidInstanceID.NotFound',
  'InvalidLaunchTemplateId.NotFound',
  'UnauthorizedOperation',
  'UnsupportedOperation',
]);

/** Resolves to undefined if a read is denied or unavailable. Other errors are rethrown, so that the caller retries. */
export async function readIfAllowed<Answer>(answer: Promise<Answer>): Promise<Answer | undefined> {
  return answer.catch((error: unknown) => {
    if (error instanceof Error && unreadable.has(error.name)) return undefined;
    throw error;
  });
}
