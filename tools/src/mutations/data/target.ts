import type { Mutation } from '../mutation.js';

/** Returns a builder of mutations in one file, which one test file kills. */
export function target(
  file: string,
  tests: string,
): (rule: string, find: string, put: string, test: string) => Mutation {
  return (rule, find, put, test) => ({ rule, file, find, put, test: [`${tests}.test.ts`, test] });
}
