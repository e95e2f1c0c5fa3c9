export { etcdKeys } from './grpc-keys.js';
export { type ConnectEtcd, type EtcdKeys, etcdQuorumProbe, etcdTarget } from './traffic.js';
