import { LaunchTemplate } from '@cdktf/provider-aws/lib/launch-template/index.js';
import { Construct } from 'constructs';
import { ignoredChanges } from './left-as-found.js';

/** The launch template of the cluster's instances. The engine pins a version of it, and adds the subnet and node. */
export class MachineTemplate extends Construct {
  readonly id: string;
  readonly latestVersion: number;

  constructor(scope: Construct, id: string, props: MachineTemplateProps) {
    super(scope, id);
    const template = new LaunchTemplate(this, 'template', {
      name: props.name,
      imageId: props.imageId,
      instanceType: props.instanceType,
      keyName: props.keyPair,
      userData: Buffer.from(props.userData).toString('base64'),
      iamInstanceProfile: { name: props.profileName },
      // The template has no network_interfaces block, because with one a service address could not be set per launch.
      ...(props.securityGroupId === undefined ? {} : { vpcSecurityGroupIds: [props.securityGroupId] }),
      metadataOptions: {
        httpEndpoint: 'enabled',
        httpTokens: 'required',
        httpPutResponseHopLimit: 1,
        instanceMetadataTags: 'enabled',
      },
      blockDeviceMappings: [
        {
          // This must be the image's root device. Any other name would define a second volume without a size or snapshot.
          deviceName: props.rootDevice ?? '/dev/xvda',
          ebs: { encrypted: 'true', volumeType: 'gp3', deleteOnTermination: 'true' },
        },
      ],
      // The provider's default tags do not apply to resources launched from a template.
      tagSpecifications: [
        { resourceType: 'instance', tags: props.tags },
        { resourceType: 'volume', tags: props.tags },
      ],
      tags: { Name: props.name },
      lifecycle: { ignoreChanges: [...ignoredChanges.launchTemplate] },
    });
    this.id = template.id;
    this.latestVersion = template.latestVersion;
  }
}

interface MachineTemplateProps {
  readonly name: string;
  readonly imageId: string;
  readonly rootDevice?: string;
  readonly instanceType: string;
  readonly keyPair: string;
  readonly userData: string;
  readonly profileName: string;
  /**
   * The members' security group. Undefined if each launch defines its own network interface, because EC2 then rejects instance-level
   * security groups.
   */
  readonly securityGroupId: string | undefined;
  readonly tags: Record<string, string>;
}
