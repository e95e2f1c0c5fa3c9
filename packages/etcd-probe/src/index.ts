export { readAddress } from './transport/address.js';
export { httpTransport } from './transport/http-transport.js';
export { etcdClient } from './client/client.js';
export { look } from './gather/gather.js';
export { judge } from './health/judge.js';
export { describeReason } from './health/reason.js';
export { etcdDriver } from './driver/driver.js';
