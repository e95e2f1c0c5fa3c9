export { type ConnectConsul, consulQuorumProbe, consulTarget } from './traffic.js';
