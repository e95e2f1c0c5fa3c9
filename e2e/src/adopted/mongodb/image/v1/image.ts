import { ownMongodb } from '../own-mongodb.js';

/** MongoDB 7.0. */
export const image = ownMongodb('v1', '7.0.34');
