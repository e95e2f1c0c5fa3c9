import { matches, type Rule } from './rule.js';

/**
 * The only file that may skip tests: the harness of the local cloud's conformance suite. That suite also runs against AWS and plain moto,
 * and skips cases that cannot pass there, with a reason. It skips none on the local cloud.
 */
const exempt = 'packages/local-cloud/src/conformance/row.ts';

const weakened =
  /\b(?:describe|it|test|bench)(?:\.\w+)*\.(?:only|skip|todo|fails|skipIf|runIf)\b(?=[(.`])|\bx(?:describe|it|test)\(/g;

/** Finds focused, skipped and todo tests, which make a green run misleading. */
export const evidence: Rule = (files) =>
  files
    .filter(({ path }) => /\/src\/.*\.m?ts$/.test(path) && path !== exempt)
    .flatMap((file) => matches(file, weakened, (found) => `${found} proves nothing`));
