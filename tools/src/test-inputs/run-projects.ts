import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { glob } from 'tinyglobby';
import { type JsonTestResult, type JsonTestResults, startVitest } from 'vitest/node';
import { hasProgramsTag } from './programs-tag.js';
import { unitOutput } from './records.js';

/**
 * Runs the unit tests of these projects that need only Node.js, with a sample of each long sweep. Writes a `results.json` for each project,
 * and returns the folders of those that have passed.
 */
export async function runProjects(root: string, folders: readonly string[]): Promise<readonly string[]> {
  const patterns = folders.map((folder) => `${folder}/src/**/*.test.ts`);
  const all = await glob(patterns, { cwd: root, absolute: true, ignore: ['**/*.int.test.ts'] });
  const files = all.filter((file) => !hasProgramsTag(file));
  const { results, passedFiles } = await runFiles(root, files);
  const passed: string[] = [];
  for (const folder of folders) {
    const isInProject = (file: string): boolean => file.startsWith(`${join(root, folder)}/`);
    await writeResults(
      join(root, unitOutput, folder),
      results.filter(({ name }) => isInProject(name)),
    );
    if (files.filter(isInProject).every((file) => passedFiles.includes(file))) passed.push(folder);
  }
  return passed;
}

interface Run {
  readonly results: readonly JsonTestResult[];
  readonly passedFiles: readonly string[];
}

async function runFiles(root: string, files: string[]): Promise<Run> {
  // Without a filter, Vitest would run every file.
  if (files.length === 0) return { results: [], passedFiles: [] };
  // A cached result must not depend on the user's settings.
  for (const name of Object.keys(process.env)) {
    if (/^(AWS_|MOULT_|TF_|UPDATE_|SEED$)|_PROXY$/i.test(name)) Reflect.deleteProperty(process.env, name);
  }
  const json = join(root, unitOutput, `${process.pid}.json`);
  const vitest = await startVitest(files, {
    config: join(root, 'tools/vitest.unit.mts'),
    env: { MOULT_SWEEPS: 'sample', AWS_CONFIG_FILE: devNull, AWS_SHARED_CREDENTIALS_FILE: devNull },
    reporters: ['default', 'json'],
    outputFile: { json },
  });
  // Vitest has set the exit code, which Nx would take for a crash of the whole batch.
  process.exitCode = 0;
  const { testResults } = JSON.parse(await readFile(json, 'utf8')) as JsonTestResults;
  await rm(json);
  // An unhandled error may come from any file.
  const modules = vitest.state.getUnhandledErrors().length > 0 ? [] : vitest.state.getTestModules();
  const passedFiles = modules.filter((module) => module.state() === 'passed').map(({ moduleId }) => moduleId);
  return { results: testResults, passedFiles };
}

/** Writes the part of Vitest's JSON report that the test runner reads. */
async function writeResults(folder: string, testResults: readonly JsonTestResult[]): Promise<void> {
  const tests = testResults.flatMap(({ assertionResults }) => assertionResults);
  const report = {
    numPassedTests: tests.filter(({ status }) => status === 'passed').length,
    numFailedTests: tests.filter(({ status }) => status === 'failed').length,
    testResults,
  };
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, 'results.json'), JSON.stringify(report));
}
