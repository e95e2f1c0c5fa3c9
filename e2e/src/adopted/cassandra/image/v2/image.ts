import { ownCassandra } from '../own-cassandra.js';

/** Cassandra 5.0.9. */
export const image = ownCassandra('v2', '5.0.9');
