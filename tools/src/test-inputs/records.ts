/** The folder with the results of the unit tests and the records of what they read, from the repository root. Nx caches it by project. */
export const unitOutput = 'test-output/unit';

/** The file that lists the paths which a test file has read, one on each line. */
export function locateRecord(testFile: string): string {
  return `${unitOutput}/${testFile}.reads`;
}
