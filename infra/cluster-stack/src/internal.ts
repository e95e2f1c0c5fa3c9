export { addressAt, planAddresses } from './address-plan.js';
export { type ClientPort, clientSourceSchema, type ClusterClients } from './clients.js';
export { type ClusterDescription, clusterDescriptionSchema } from './cluster-description.js';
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
export type { AccountSpec } from './account-stack.js';
export { leftoversRule } from './leftovers-rule.js';
export { defaultProfile, regionalRole } from './role-names.js';
export { parameterDenialId } from './parameter-denial.js';
export { partitionOf, regionSchema } from './region.js';
export { consulPeerPorts } from './peer-ports.js';
export { listStayingNodes, parseNodeNumber, type StackResize } from './resize.js';
export { loadSynthesis } from './load-synthesis.js';
export { tagKeys } from './tag-keys.js';
export type { StackExtras } from './stack-extras.js';
