import { matches, type Rule } from './rule.js';

/**
 * The local cloud's conformance suite also runs against AWS and plain moto. Its harness skips rows that cannot pass there, with a reason,
 * but never on the local cloud.
 */
const exempt = 'packages/local-cloud/src/conformance/row.ts';

const weakened =
  /\b(?:describe|it|test|bench)(?:\.\w+)*\.(?:only|skip|todo|fails|skipIf|runIf)\b(?=[(.`])|\bx(?:describe|it|test)\(/g;

/** Finds focused, skipped and todo tests, which make a green run misleading. */
export const evidence: Rule = (files) =>
  files
    .filter(({ path }) => /\/src\/.*\.m?ts$/.test(path) && path !== exempt)
    .flatMap((file) => matches(file, weakened, (found) => `${found} proves nothing`));
