import { crashMatrix } from '../test-support/crash-matrix.js';
import { ringOf } from '../test-support/ring.js';

// The upgrade is killed only at every sixteenth I/O call. The long-running campaign covers every call, with six and nine nodes.
const every = 16;
const first = Number(process.env['SEED'] ?? 1);
console.log(`kills at every ${String(every)}th touch: SEED=${String(first)}`);

crashMatrix('swap', 6, { first, every }, ringOf(6));
crashMatrix('replace', 6, { first, every }, ringOf(6));
