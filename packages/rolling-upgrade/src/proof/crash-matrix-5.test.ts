import { crashMatrix } from '../test-support/crash-matrix.js';

// With five nodes, every eighth kill point is tested. The three-node matrix and the campaign test all of them.
const every = 8;
const first = Number(process.env['SEED'] ?? 1);
console.log(`kills at every ${String(every)}th touch: SEED=${String(first)}`);

crashMatrix('swap', 5, { first, every });
crashMatrix('replace', 5, { first, every });
