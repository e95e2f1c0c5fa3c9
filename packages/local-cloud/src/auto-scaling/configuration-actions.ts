import type { Context } from '../context.js';
import { timestamp } from '../model/clock.js';
import { instanceTypes } from '../model/instance-types.js';
import type { LaunchSource } from '../model/scaling-group.js';
import type { XmlNode } from '../protocol/answer.js';
import { ApiError } from '../protocol/error.js';
import { name } from '../protocol/params.js';
import { configurationParams, type ConfigurationRequest, toLaunchParams } from './configuration-request.js';
import {
  createArn,
  findConfiguration,
  invalid,
  memberList,
  orAll,
  type ScalingAction,
  scalingAction,
} from './request.js';

/** Refuses a launch configuration whose image, instance type, key pair or instance profile does not exist. */
async function checkReferences({ store, launches }: Context, request: ConfigurationRequest): Promise<void> {
  const { ImageId, InstanceType, KeyName, IamInstanceProfile: profile } = request;
  if (store.images.get(ImageId)?.state !== 'available')
    throw invalid(`AMI ${ImageId} is invalid: it does not exist, or is not available.`);
  if (!instanceTypes.has(InstanceType)) throw invalid(`The instance type ${InstanceType} is not valid.`);
  const refuseAs = (message: string) => (cause: unknown) => {
    throw cause instanceof ApiError && cause.status === 400 ? invalid(message) : cause;
  };
  if (KeyName !== undefined)
    await launches.keyPair(KeyName).catch(refuseAs(`The key pair '${KeyName}' does not exist`));
  if (profile !== undefined) {
    const reference = profile.startsWith('arn:') ? { arn: profile } : { name: profile };
    await launches.profile(reference).catch(refuseAs(`Invalid IamInstanceProfile: ${profile}`));
  }
}

/** https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_LaunchConfiguration.html */
function configurationXml(context: Context, request: ConfigurationRequest): XmlNode {
  return {
    ...request,
    LaunchConfigurationARN: createArn(context, 'launchConfiguration', request.LaunchConfigurationName),
    CreatedTime: timestamp(context.clock.now()),
    SecurityGroups: { member: request.SecurityGroups },
    BlockDeviceMappings: { member: request.BlockDeviceMappings },
    InstanceMonitoring: request.InstanceMonitoring ?? { Enabled: true },
    EbsOptimized: request.EbsOptimized ?? false,
  };
}

/** The actions on launch configurations: https://docs.aws.amazon.com/autoscaling/ec2/userguide/launch-configurations.html */
export const configurationActions: Readonly<Record<string, ScalingAction>> = {
  CreateLaunchConfiguration: scalingAction(configurationParams, async (context, params) => {
    await checkReferences(context, params);
    const { launchConfigurations } = context.store;
    const { LaunchConfigurationName: named } = params;
    if (launchConfigurations.has(named))
      throw new ApiError('AlreadyExists', `Launch Configuration by this name already exists - ${named}`);
    launchConfigurations.set(named, {
      description: configurationXml(context, params),
      params: toLaunchParams(params),
    });
    return undefined;
  }),
  DescribeLaunchConfigurations: scalingAction(
    { LaunchConfigurationNames: memberList(name(), 50) },
    ({ store: { launchConfigurations } }, params) => {
      const names = orAll(params.LaunchConfigurationNames, [...launchConfigurations.keys()]);
      const found = names.flatMap((one) => launchConfigurations.get(one) ?? []);
      return { LaunchConfigurations: { member: found.map(({ description }) => description) } };
    },
  ),
  DeleteLaunchConfiguration: scalingAction(
    { LaunchConfigurationName: name() },
    (context, { LaunchConfigurationName: named }) => {
      findConfiguration(context, named);
      const isDeleted = (source?: LaunchSource) => source?.kind === 'configuration' && source.name === named;
      const groups = [...context.store.scalingGroups.values()];
      const user = groups.find(({ settings }) => isDeleted(settings.source));
      if (user !== undefined)
        throw new ApiError(
          'ResourceInUse',
          `Cannot delete launch configuration ${named} because it is attached to AutoScalingGroup ${user.name}`,
        );
      context.store.launchConfigurations.delete(named);
      for (const instance of groups.flatMap(({ instances }) => [...instances.values()]))
        if (isDeleted(instance.source)) instance.source = undefined;
      return undefined;
    },
  ),
};
