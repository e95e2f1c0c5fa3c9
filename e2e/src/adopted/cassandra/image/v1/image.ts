import { ownCassandra } from '../own-cassandra.js';

/** Cassandra 5.0.8. */
export const image = ownCassandra('v1', '5.0.8');
