export { poolThrough, PostgresPools } from './pools.js';
export { postgresQuorumProbe, postgresTarget, table } from './traffic.js';
