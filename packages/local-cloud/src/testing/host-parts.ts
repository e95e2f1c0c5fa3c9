export { imdsOnBridge } from '../imds/imds-service.js';
export { createCertificates } from '../machines/endpoint-certificate.js';
export { endpointProxy } from '../machines/endpoint-proxy.js';
export { extend as extendVolumeFile } from '../machines/volume-file.js';
export { timeOnBridge } from '../time/time-service.js';
