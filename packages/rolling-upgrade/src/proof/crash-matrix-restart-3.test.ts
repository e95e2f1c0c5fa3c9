import { crashMatrix } from '../test-support/crash-matrix.js';

crashMatrix('restart', 3);
crashMatrix('restart', 3, undefined, { inPlace: { reboot: true } });
crashMatrix('restart', 3, undefined, { inPlace: { script: 'a'.repeat(64), reboot: true } });
