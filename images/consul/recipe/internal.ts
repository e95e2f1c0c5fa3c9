export { debianConsul, hashicorpConsul } from './consul-sources.js';
