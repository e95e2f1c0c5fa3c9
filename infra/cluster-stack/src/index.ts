export { addressAt, type AddressPlan, type NodePlan, planAddresses, type ZonePlan } from './address-plan.js';
export {
  type ClientPort,
  clientSourceSchema,
  type ClusterClients,
  type DescribedClients,
  sourceKind,
} from './clients.js';
export { type ClusterDescription, clusterDescriptionSchema } from './cluster-description.js';
export {
  boundarySchema,
  type ClusterSpec,
  clusterSpecSchema,
  type Lifetime,
  nodeCountSchema,
  operatorBlock,
} from './cluster-spec.js';
export type { ClusterChoices, DescribedChoices } from './cluster-choices.js';
export { type ClusterNames, type DescribedNames, domainSchema, hostedZoneSchema } from './cluster-names.js';
export type { DescribedNetwork, ExistingNetwork } from './existing-network.js';
export { ClusterStack } from './cluster-stack.js';
export { type AccountSpec, defaultProfile } from './account-stack.js';
export { regionalRole } from './instance-role.js';
export { parameterDenialId } from './parameter-denial.js';
export { partitionOf, regionSchema } from './region.js';
export { consulPeerPorts, type PeerPort } from './peer-ports.js';
export { listStayingNodes, parseNodeNumber, type StackResize } from './resize.js';
export { synthesiseAccount, synthesiseCluster } from './synthesise.js';
export { tagKeys } from './tags.js';
export type { StackExtras } from './stack-extras.js';
