export { consul, consul as service } from './consul-for-clients.js';
