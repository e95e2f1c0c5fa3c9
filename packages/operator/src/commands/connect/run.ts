export { runAdopted } from './connect-adopted.js';
export { runProvisioned } from './connect-provisioned.js';
