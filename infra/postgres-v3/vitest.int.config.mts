import { integrationTests } from '../../vitest.shared.mjs';

/** These tests cover the failures of a data conversion. The rehearsal covers a successful one. */
export default integrationTests(import.meta.dirname);
