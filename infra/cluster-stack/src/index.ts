export { clusterDescriptionSchema } from './cluster-description.js';
export { synthesiseCluster } from './synthesise.js';
