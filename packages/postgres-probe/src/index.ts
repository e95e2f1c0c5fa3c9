export { httpTransport } from '@moult/member-probe';
export { readAddress } from './transport/address.js';
export { postgresClient } from './client/client.js';
export { look } from './gather/gather.js';
export { judge } from './health/judge.js';
export { describeReason } from './health/reason.js';
export { postgresDriver } from './driver/driver.js';
