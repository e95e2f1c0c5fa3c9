// Vitest runs this before each unit test file. If the file's result can be cached, it must start no program, and its reads are recorded.
import { existsSync, mkdirSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { afterAll, expect, type WorkerGlobalState } from 'vitest';
import { probedPaths, readPaths, startedPrograms } from './observe.js';
import { hasProgramsTag, programsComment } from './programs-tag.js';
import { locateRecord } from './records.js';

// Vitest reads imported modules in its main process, where they cannot be observed.
const { config, evaluatedModules } = Reflect.get(globalThis, '__vitest_worker__') as WorkerGlobalState;
const earlierModules = new Set(evaluatedModules.fileToModulesMap.keys());
const { testPath = '' } = expect.getState();

for (const observed of [readPaths, probedPaths, startedPrograms]) observed.clear();

afterAll(() => {
  const isCached = !hasProgramsTag(testPath);
  const record = join(config.root, locateRecord(relative(config.root, testPath)));
  mkdirSync(dirname(record), { recursive: true });
  writeFileSync(record, isCached ? listReads().join('\n') : '');
  if (isCached && startedPrograms.size > 0)
    throw new Error(
      `This file starts ${[...startedPrograms].join(', ')}, so its first line must be: ${programsComment}`,
    );
});

/** The files and folders of the repository that the test file has used. The lock file stands for the npm packages. */
function listReads(): readonly string[] {
  const modules = [...evaluatedModules.fileToModulesMap.keys()].filter((path) => !earlierModules.has(path));
  const isInRepository = (path: string): boolean =>
    `${path}/`.startsWith(`${config.root}/`) && existsSync(path);
  const probedFiles = [...probedPaths].filter((path) => isInRepository(path) && statSync(path).isFile());
  const paths = [...readPaths, ...probedFiles, ...modules]
    .filter(isInRepository)
    .map((path) => relative(config.root, realpathSync.native(path)) || '.')
    // In a linked worktree, `.git` is a file.
    .filter((path) => !/(^|\/)(node_modules|\.git)(\/|$)/.test(path));
  return [...new Set(paths)];
}
