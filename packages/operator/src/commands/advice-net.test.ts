import { test } from 'vitest';
import { sampleNetCases } from '../testing/advice-net/cases.js';
import { runNetCase } from '../testing/advice-net/run-case.js';

// `advice-net.campaign.ts` runs all cases. `MOULT_SEEDS` draws other samples.
const seeds = process.env['MOULT_SEEDS']?.split(',').map(Number) ?? [1];

for (const one of seeds.flatMap((seed) => sampleNetCases(seed, 10))) test(one.title, () => runNetCase(one));
