import type { ViteUserConfig } from 'vitest/config';
import { unitTests } from '../../vitest.shared.mjs';

const unit = unitTests(import.meta.dirname);

/** The long-running simulations. `-t TITLE` repeats one case. */
const campaign: ViteUserConfig = {
  ...unit,
  test: { ...unit.test, include: ['src/**/*.campaign.ts'], reporters: ['default'] },
};

export default campaign;
