import { test } from 'vitest';
import { listNetCases } from '../testing/advice-net/cases.js';
import { runNetCase } from '../testing/advice-net/run-case.js';

for (const one of listNetCases()) test(one.title, () => runNetCase(one));
