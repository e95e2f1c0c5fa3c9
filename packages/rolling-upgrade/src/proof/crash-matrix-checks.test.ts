import { checkMatrix } from '../test-support/check-matrix.js';

// The upgrade is killed only at every sixteenth I/O call. The long-running campaign covers every call for each strategy, and every third
// when nodes are replaced in batches.
const every = 16;
const first = Number(process.env['SEED'] ?? 1);
console.log(`kills at every ${String(every)}th touch: SEED=${String(first)}`);

checkMatrix('swap', {}, { first, every });
