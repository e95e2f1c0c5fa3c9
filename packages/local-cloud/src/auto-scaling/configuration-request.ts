import { z } from 'zod';
import type { DeviceRequest, LaunchRequest } from '../launch/request.js';
import { volumeTypes } from '../model/volume-settings.js';
import { flag, ids, integer, name, oneOf, text } from '../protocol/params.js';
import { emptyNode, type ParamNode } from '../protocol/query.js';
import { memberList } from './request.js';

/** The parameters of `CreateLaunchConfiguration`. */
export interface ConfigurationRequest extends Pick<
  LaunchRequest,
  'ImageId' | 'KeyName' | 'UserData' | 'EbsOptimized' | 'MetadataOptions'
> {
  readonly LaunchConfigurationName: string;
  readonly InstanceType: string;
  readonly SecurityGroups: readonly string[];
  readonly BlockDeviceMappings: readonly (Omit<DeviceRequest, 'NoDevice'> & {
    readonly NoDevice?: boolean | undefined;
  })[];
  readonly InstanceMonitoring?: LaunchRequest['Monitoring'];
  readonly IamInstanceProfile?: string | undefined;
  readonly AssociatePublicIpAddress?: boolean | undefined;
  readonly PlacementTenancy?: 'default' | undefined;
}

const device = z.strictObject({
  DeviceName: name(),
  NoDevice: flag,
  Ebs: z
    .strictObject({
      SnapshotId: ids.snapshot.optional(),
      VolumeSize: integer(1, 16_384).optional(),
      VolumeType: oneOf(...volumeTypes).optional(),
      DeleteOnTermination: flag,
      Iops: integer(100, 20_000).optional(),
      Encrypted: flag,
      Throughput: integer(125, 1000).optional(),
    })
    .optional(),
});

/** https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_CreateLaunchConfiguration.html */
export const configurationParams: {
  readonly [Name in keyof Required<ConfigurationRequest>]: z.ZodType<ConfigurationRequest[Name]>;
} = {
  LaunchConfigurationName: name(),
  ImageId: ids.image,
  InstanceType: name(),
  KeyName: name().optional(),
  SecurityGroups: memberList(ids.group),
  UserData: text(21_847).optional(),
  BlockDeviceMappings: memberList(device),
  InstanceMonitoring: z.strictObject({ Enabled: flag }).optional(),
  IamInstanceProfile: name(1600).optional(),
  EbsOptimized: flag,
  AssociatePublicIpAddress: flag,
  PlacementTenancy: oneOf('default').optional(),
  MetadataOptions: z
    .strictObject({
      HttpTokens: oneOf('required', 'optional').optional(),
      HttpEndpoint: oneOf('enabled', 'disabled').optional(),
      HttpPutResponseHopLimit: integer(1, 64).optional(),
    })
    .optional(),
};

/** Converts a launch configuration to RunInstances parameters. Pure. */
export function toLaunchParams(request: ConfigurationRequest): ParamNode {
  const { ImageId, InstanceType, KeyName, UserData, EbsOptimized, MetadataOptions } = request;
  const { SecurityGroups: SecurityGroupId, AssociatePublicIpAddress, IamInstanceProfile: profile } = request;
  // RunInstances takes the choice of a public address only on an interface, which must then hold the security groups too.
  const network =
    AssociatePublicIpAddress === undefined
      ? { SecurityGroupId }
      : { NetworkInterface: [{ DeviceIndex: 0, AssociatePublicIpAddress, SecurityGroupId }] };
  return toParams({
    ImageId,
    InstanceType,
    KeyName,
    UserData,
    EbsOptimized,
    MetadataOptions,
    ...network,
    Monitoring: request.InstanceMonitoring,
    IamInstanceProfile: profile?.startsWith('arn:') === true ? { Arn: profile } : { Name: profile },
    BlockDeviceMapping: request.BlockDeviceMappings.map(({ DeviceName, NoDevice, Ebs }) =>
      NoDevice === true ? { DeviceName, NoDevice: '' } : { DeviceName, Ebs },
    ),
  });
}

type Value = string | number | boolean | object | undefined;

/** Converts values to text and numbers the members of lists, as the Query protocol does. */
function toParams(values: object): ParamNode {
  const params = emptyNode();
  for (const [key, value] of Object.entries(values) as [string, Value][]) {
    if (value === undefined) continue;
    const member = Array.isArray(values) ? String(Number(key) + 1) : key;
    params[member] = typeof value === 'object' ? toParams(value) : String(value);
  }
  return params;
}
