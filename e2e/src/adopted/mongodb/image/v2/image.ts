import { ownMongodb } from '../own-mongodb.js';

/** MongoDB 8.0. */
export const image = ownMongodb('v2', '8.0.23');
