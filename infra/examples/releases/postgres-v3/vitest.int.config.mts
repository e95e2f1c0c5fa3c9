import { integrationTests } from '../../../../vitest.shared.mjs';

/** These tests cover failures of PostgreSQL's major-version data conversion. The end-to-end rehearsal covers a successful one. */
export default integrationTests(import.meta.dirname);
