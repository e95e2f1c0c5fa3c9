import type { ViteUserConfig } from 'vitest/config';
import { unitTests } from '../../vitest.shared.mjs';

const unit = unitTests(import.meta.dirname);

/** These tests are CPU-bound, and vitest's default (one worker fewer than cores) would leave one of two cores idle. */
const withBothCores: ViteUserConfig = { ...unit, test: { ...unit.test, maxWorkers: 2 } };

export default withBothCores;
