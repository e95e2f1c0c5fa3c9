// Checks that everything which the last run of the unit tests has read is an input of the Nx target that caches their results.
import { existsSync, readFileSync, statSync } from 'node:fs';
import { checkFilesAreInputs, globWithWorkspaceContext } from 'nx/src/devkit-internals.js';
import { projectOf } from '../verify/tiers.js';
import { listTestFiles, readProjectName } from '../verify/workspace.js';
import { hasProgramsTag } from './programs-tag.js';
import { locateRecord } from './records.js';

/** How many undeclared files of one test are printed. */
const examples = 5;

const root = process.cwd();
const sources = await globWithWorkspaceContext(root, ['**/*']);
const recorded = (await listTestFiles(root)).filter((test) => existsSync(locateRecord(test)));
if (recorded.length === 0) throw new Error('No unit test has recorded what it reads.');
const tests = recorded.filter((test) => !hasProgramsTag(test));

for (const test of tests) {
  const project = projectOf(test);
  const files = new Set(readFileSync(locateRecord(test), 'utf8').split('\n').flatMap(expandFolder));
  const { unmatched } = await checkFilesAreInputs(`${await readProjectName(root, project)}:test-quick`, [
    ...files,
  ]);
  if (unmatched.length === 0) continue;
  process.stderr.write(
    `${test} reads undeclared files (${unmatched.length}): ${unmatched.slice(0, examples).join(', ')}\n` +
      `  next: add them to nx.targets.test-quick.inputs in ${project}/package.json\n`,
  );
  process.exitCode = 1;
}
process.stderr.write(`Checked the inputs of ${tests.length} test files.\n`);

/** A test that lists a folder depends on every source file below it. */
function expandFolder(path: string): readonly string[] {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === true) return [path];
  return sources.filter((file) => path === '.' || file.startsWith(`${path}/`));
}
