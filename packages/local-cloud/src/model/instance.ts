import type { Tags } from './store.js';

/** States of an instance in EC2's order, https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/ec2-instance-lifecycle.html */
export type InstanceState = 'pending' | 'running' | 'stopping' | 'stopped' | 'shutting-down' | 'terminated';

/** EC2's numeric code for each instance state: https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_InstanceState.html */
export const stateCodes: Readonly<Record<InstanceState, number>> = {
  pending: 0,
  running: 16,
  'shutting-down': 32,
  terminated: 48,
  stopping: 64,
  stopped: 80,
};

/** The code and message that explain an instance's state. */
export interface StateReason {
  readonly code: string;
  readonly message: string;
}

/** The metadata service's settings of an instance. */
export interface MetadataOptions {
  readonly httpTokens: 'required' | 'optional';
  readonly httpEndpoint: 'enabled' | 'disabled';
  readonly httpPutResponseHopLimit: number;
  readonly instanceMetadataTags: 'enabled' | 'disabled';
}

/** An instance's network interface. Local instances have exactly one. */
interface NetworkInterface {
  readonly id: string;
  readonly attachmentId: string;
  readonly macAddress: string;
  readonly description: string;
  /** Addresses as assigned through the API, primary first. */
  readonly assigned: readonly string[];
  /** The addresses currently routed to the instance, primary first. The metadata service shows these. */
  readonly delivered: readonly string[];
}

/** A security group by id and name. */
export interface GroupRef {
  readonly id: string;
  readonly name: string;
}

/** The IAM instance profile associated with an instance. */
export interface ProfileRef {
  readonly arn: string;
  readonly id: string;
  readonly name: string;
  readonly roleName: string;
}

/** An instance's VPC, subnet and zone. */
export interface Placement {
  readonly vpcId: string;
  readonly vpcCidr: string;
  /** Further CIDR blocks of the VPC at the time of the launch. */
  readonly secondaryCidrs?: readonly string[];
  readonly subnetId: string;
  readonly subnetCidr: string;
  readonly zone: string;
}

/** The local cloud's immutable record of an instance. */
export interface Instance {
  readonly id: string;
  readonly reservationId: string;
  readonly launchIndex: number;
  readonly clientToken: string;
  readonly imageId: string;
  readonly instanceType: string;
  readonly state: InstanceState;
  readonly stateReason?: StateReason;
  readonly transitionReason: string;
  /** The time of the latest start, as on EC2, in milliseconds since the epoch. */
  readonly launchTime: number;
  /** The instance's tags at its last start. */
  readonly tagsAtStart?: Tags;
  /** The time of the first launch, when the interface was attached, in milliseconds since the epoch. */
  readonly createdAt: number;
  readonly placement: Placement;
  readonly network: NetworkInterface;
  /** Whether the instance gets a public address at each start. */
  readonly mapsPublicIp: boolean;
  /** The public address, which is freed when the instance stops. */
  readonly publicIp?: string;
  /** Set while a fault keeps a terminated instance's private addresses in use. */
  readonly addressesLinger?: true;
  readonly hostname: string;
  readonly key?: { readonly name: string; readonly openSshKey: string };
  readonly groups: readonly GroupRef[];
  /** The user data in base64, as given in the request. */
  readonly userData: string;
  readonly profile?: ProfileRef;
  readonly profileAssociationId?: string;
  readonly metadata: MetadataOptions;
  readonly disableApiTermination: boolean;
  readonly disableApiStop: boolean;
  readonly shutdownBehavior: 'stop' | 'terminate';
  readonly ebsOptimized: boolean;
  readonly sourceDestCheck: boolean;
  readonly monitoring: boolean;
  readonly cpuCredits: 'standard' | 'unlimited';
  readonly rootDeviceName: string;
  /** The instance's previous root volumes, whose snapshots are valid sources for a root replacement. */
  readonly formerRoots?: readonly string[];
  /** Set if the state is `running` but the operating system is down, because the root volume does not boot or is missing. */
  readonly systemDown?: true;
}

/** Whether the instance still uses its addresses, security groups and volumes. */
export function holdsResources(instance: Instance): boolean {
  return instance.state !== 'terminated';
}
