// Deprecated aliases, kept so that existing programs continue to work.

export {
  /** @deprecated Use `NetworkPartition`. */
  type NetworkPartition as Cut,
} from './firewall/partitions.js';
