import { crashMatrix } from '../test-support/crash-matrix.js';

// With five nodes, the upgrade is killed only at every eighth I/O call. The three-node test and the long-running campaign cover every call.
const every = 8;
const first = Number(process.env['SEED'] ?? 1);
console.log(`kills at every ${String(every)}th touch: SEED=${String(first)}`);

crashMatrix('swap', 5, { first, every });
crashMatrix('replace', 5, { first, every });
