import type { ViteUserConfig } from 'vitest/config';
import { unitTests } from '../../vitest.shared.mjs';

const unit = unitTests(import.meta.dirname);

/** The long-running test campaigns, which print their measurements. `SEED=n` repeats one upgrade. */
const campaign: ViteUserConfig = {
  ...unit,
  test: { ...unit.test, include: ['src/**/*.campaign.ts'], reporters: ['default'] },
};

export default campaign;
