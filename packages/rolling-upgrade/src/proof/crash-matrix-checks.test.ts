import { checkMatrix } from '../test-support/check-matrix.js';

// One point in sixteen. The campaign tries all of them with each strategy, and one in three with waves.
const every = 16;
const first = Number(process.env['SEED'] ?? 1);
console.log(`kills at every ${String(every)}th touch: SEED=${String(first)}`);

checkMatrix('swap', {}, { first, every });
