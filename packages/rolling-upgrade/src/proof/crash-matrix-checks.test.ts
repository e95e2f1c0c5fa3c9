import { checkMatrix } from '../test-support/check-matrix.js';

// Every sixteenth kill point is tested. The campaign tests all of them for each strategy, and every third with waves.
const every = 16;
const first = Number(process.env['SEED'] ?? 1);
console.log(`kills at every ${String(every)}th touch: SEED=${String(first)}`);

checkMatrix('swap', {}, { first, every });
