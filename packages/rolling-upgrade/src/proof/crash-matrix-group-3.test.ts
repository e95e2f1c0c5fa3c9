import { crashMatrix } from '../test-support/crash-matrix.js';

crashMatrix('group', 3);
