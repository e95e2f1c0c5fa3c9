import { strategyNames } from '../model/release.js';
import { checkMatrix } from '../test-support/check-matrix.js';
import { ringOf } from '../test-support/ring.js';

const everyPoint = { first: 1, every: 1 };

for (const strategy of strategyNames) checkMatrix(strategy, { strategy }, everyPoint);
checkMatrix('swap in waves', ringOf(6), { first: 1, every: 3 });
