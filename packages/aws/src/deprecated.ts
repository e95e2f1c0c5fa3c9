// Aliases for renamed exports, kept for backward compatibility.

export {
  /** @deprecated Use `egressAddress`. */
  egressAddress as addressSeen,
} from './ssh/egress-address.js';
export {
  /** @deprecated Use `userSshRoute`. */
  userSshRoute as userWay,
} from './ssh/user-ssh-route.js';
export {
  /** @deprecated Use `ViaRequest`. */
  type ViaRequest as ViaAsked,
} from './ssh/via-address.js';
export {
  /** @deprecated Use `CommandExit`. */
  type CommandExit as Ended,
  /** @deprecated Use `CommandResult`. */
  type CommandResult as Outcome,
} from './ssh/session.js';
export {
  /** @deprecated Use `PollResult`. */
  type PollResult as Look,
  /** @deprecated Use `PollOptions`. */
  type PollOptions as Patience,
} from './wait/poll.js';
export {
  /** @deprecated Use `environmentSettings`. */
  environmentSettings as surroundings,
  /** @deprecated Use `EnvironmentSettings`. */
  type EnvironmentSettings as Surroundings,
} from './calls/clients.js';
export {
  /** @deprecated Use `selectedCredentials`. */
  selectedCredentials as credentialsMeant,
  /** @deprecated Use `SelectedCredentials`. */
  type SelectedCredentials as CredentialsMeant,
} from './calls/selected-credentials.js';
export {
  /** @deprecated Use `retryingRefusedConnections`. */
  retryingRefusedConnections as outlastingRefusals,
} from './calls/refused-connections.js';
export {
  /** @deprecated Use `Ec2Attachments`. */
  Ec2Attachments as Ec2Belongings,
} from './ec2/attachments.js';
export {
  /** @deprecated Use `findLostAddresses`. */
  findLostAddresses as cutOff,
  /** @deprecated Use `describeLostAddress`. */
  describeLostAddress as cutOffBecause,
} from './ec2/public-address.js';
export {
  /** @deprecated Use `readVpcRoutes`. */
  readVpcRoutes as readWays,
  /** @deprecated Use `VpcRoutes`. */
  type VpcRoutes as VpcWays,
  /** @deprecated Use `subnetRoute`. */
  subnetRoute as wayFrom,
  /** @deprecated Use `SubnetRoute`. */
  type SubnetRoute as WayOut,
} from './ec2/vpc-routes.js';
export {
  /** @deprecated Use `ObjectLocation`. */
  type ObjectLocation as Place,
} from './s3/objects.js';
export {
  /** @deprecated Use `SshPool`. */
  SshPool as Doors,
  /** @deprecated Use `SshPoolOptions`. */
  type SshPoolOptions as DoorParts,
  /** @deprecated Use `SshLogin`. */
  type SshLogin as Login,
} from './guest/ssh-pool.js';
export {
  /** @deprecated Use `SessionSource`. */
  type SessionSource as OpensDoors,
} from './guest/guests.js';
export {
  /** @deprecated Use `credentialsExpiry`. */
  credentialsExpiry as lastingEnd,
} from './observe/credentials-expiry.js';
export {
  /** @deprecated Use `AwsObserver`. */
  AwsObserver as AwsEyes,
  /** @deprecated Use `AwsObserverOptions`. */
  type AwsObserverOptions as EyesParts,
} from './observe/aws-observer.js';
export {
  /** @deprecated Use `listResources`. */
  listResources as listThings,
  /** @deprecated Use `Resource`. */
  type Resource as Thing,
  /** @deprecated Use `ResourceKind`. */
  type ResourceKind as ThingKind,
  /** @deprecated Use `resourceKinds`. */
  resourceKinds as thingKinds,
} from './environment/resources.js';
export {
  /** @deprecated Use `removeResource`. */
  removeResource as removeThing,
} from './environment/remove-resource.js';
export {
  /** @deprecated Use `DeniedCall`. */
  type DeniedCall as Denied,
  /** @deprecated Use `PlannedResources`. */
  type PlannedResources as ToBeMade,
} from './preflight/dry-runs.js';
export {
  /** @deprecated Use `AdoptedObserver`. */
  AdoptedObserver as AdoptedEyes,
  /** @deprecated Use `AdoptedObserverOptions`. */
  type AdoptedObserverOptions as AdoptedParts,
  /** @deprecated Use `RootSessionSource`. */
  type RootSessionSource as OpensRootDoors,
} from './adopted/adopted-observer.js';
export {
  /** @deprecated Use `RootSshPool`. */
  RootSshPool as RootDoors,
} from './adopted/root-ssh-pool.js';
export {
  /** @deprecated Use `InstanceSelection`. */
  type InstanceSelection as InstancesMeant,
} from './adopted/survey-instances.js';
export {
  /** @deprecated Use `GroupSuspension`. */
  GroupSuspension as Groups,
  /** @deprecated Use `SuspendedGroup`. */
  type SuspendedGroup as HeldGroup,
  /** @deprecated Use `GroupsToSuspend`. */
  type GroupsToSuspend as ToHold,
} from './adopted/suspended-groups.js';
export {
  /** @deprecated Use `foreignResourcesInVpc`. */
  foreignResourcesInVpc as othersInVpc,
  /** @deprecated Use `foreignUsersOfGroups`. */
  foreignUsersOfGroups as othersUsing,
} from './environment/foreign-resources.js';
