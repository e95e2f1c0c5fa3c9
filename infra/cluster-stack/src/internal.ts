export { addressAt, planAddresses } from './address-plan.js';
export { type ClientPort, clientSourceSchema, type ClusterClients } from './clients.js';
export type { ClusterDescription } from './cluster-description.js';
export {
  boundarySchema,
  type ClusterSpec,
  clusterSpecSchema,
  type Lifetime,
  nodeCountSchema,
  operatorBlock,
} from './cluster-spec.js';
export { type ClusterNames, domainSchema, hostedZoneSchema } from './cluster-names.js';
export type { ExistingNetwork } from './existing-network.js';
export { type AccountSpec, defaultProfile } from './account-stack.js';
export { regionalRole } from './instance-role.js';
export { parameterDenialId } from './parameter-denial.js';
export { partitionOf, regionSchema } from './region.js';
export { consulPeerPorts } from './peer-ports.js';
export { listStayingNodes, parseNodeNumber, type StackResize } from './resize.js';
export { synthesiseAccount } from './synthesise.js';
export { tagKeys } from './tags.js';
export type { StackExtras } from './stack-extras.js';
