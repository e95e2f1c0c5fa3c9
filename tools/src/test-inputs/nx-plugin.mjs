// The Nx target `test-quick`. Nx caches it by project, but passes all uncached projects to one Vitest process, because a process for each
// would load the shared packages again. Plain JavaScript, because Nx loads this file for every command.
import { dirname } from 'node:path';

const targets = { 'test-quick': { executor: '@moult/tools:test-quick' } };

/** Adds the target to every project that has unit tests. */
export const createNodes = [
  '**/vitest.config.mts',
  (/** @type {string[]} */ files) =>
    files.map((file) => [file, { projects: { [dirname(file)]: { targets } } }]),
];

/**
 * Runs a batch of tasks, and returns the result of each.
 * @param {{ tasks: Record<string, { id: string, projectRoot: string }> }} graph
 * @param {unknown} _options
 * @param {unknown} _overrides
 * @param {{ root: string }} context
 */
export async function testProjects(graph, _options, _overrides, { root }) {
  const tasks = Object.values(graph.tasks);
  const passed = await runTests(
    root,
    tasks.map(({ projectRoot }) => projectRoot),
  );
  return Object.fromEntries(
    tasks.map(({ id, projectRoot }) => [id, { success: passed.includes(projectRoot), terminalOutput: '' }]),
  );
}

/**
 * Runs one task, if batches are switched off.
 * @param {unknown} _options
 * @param {{ root: string, projectName: string, projectsConfigurations: { projects: Record<string, { root: string }> } }} context
 */
export async function testProject(_options, { root, projectName, projectsConfigurations }) {
  const passed = await runTests(root, [projectsConfigurations.projects[projectName].root]);
  return { success: passed.length === 1 };
}

/**
 * @param {string} root
 * @param {string[]} folders
 * @returns {Promise<string[]>} The folders of the projects whose tests have passed.
 */
async function runTests(root, folders) {
  await import('tsx/esm');
  const { runProjects } = await import('./run-projects.ts');
  return runProjects(root, folders);
}
