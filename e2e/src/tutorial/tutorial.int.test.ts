import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { findMissingLines, parseSteps } from './steps.js';

const root = resolve(import.meta.dirname, '../../..');

/** Runs commands as in one terminal, which keeps its exported variables. */
async function runInTerminal(team: TeamFolder, commands: string): Promise<string> {
  const script = `[ ! -e .exports ] || . ./.exports\n${commands}\nexport -p >.exports`;
  const { code, said } = await team.run('bash', '-e', '-c', script);
  process.stdout.write(`$ ${commands}${said}\n`);
  expect(code, `${commands}${said}`).toBe(0);
  return said;
}

/** Starts the local cloud as in a second terminal. Disposal presses Ctrl-C there. */
async function startCloud(team: TeamFolder, commands: string): Promise<AsyncDisposable> {
  const { PATH, HOME } = process.env;
  const options = { cwd: team.path, env: { PATH, HOME }, extendEnv: false, detached: true, reject: false };
  const cloud = execa('bash', ['-c', commands], { ...options, stdin: 'ignore' });
  const stop = async () => {
    if (cloud.pid !== undefined && cloud.nodeChildProcess.exitCode === null)
      process.kill(-cloud.pid, 'SIGINT');
    return (await cloud).stderr;
  };
  const readExports = () => readFile(join(team.path, 'cloud.env'), 'utf8');
  try {
    await expect.poll(readExports, { timeout: 600_000 }).toContain('AWS_ENDPOINT_URL');
  } catch (cause) {
    throw new Error(`The cloud did not start: ${await stop()}`, { cause });
  }
  return { [Symbol.asyncDispose]: async () => expect(await stop()).toContain('No machines.') };
}

test('the commands of the tutorial work, and print what it shows', { timeout: 3_600_000 }, async () => {
  const page = await readFile(join(root, 'docs/tutorial.md'), 'utf8');
  const steps = parseSteps(page.replaceAll('/path/to/clone', root));
  expect(steps.length).toBeGreaterThan(10);
  await using team = await TeamFolder.withCheckout();
  team.variables = { ...terraformVariables(), MOULT_VERBOSE: '' };
  let cloud: AsyncDisposable | undefined;
  try {
    for (const { commands, shown } of steps) {
      if (commands.includes('local-cloud up')) cloud = await startCloud(team, commands);
      else expect.soft(findMissingLines(shown, await runInTerminal(team, commands)), commands).toEqual([]);
    }
  } finally {
    await cloud?.[Symbol.asyncDispose]();
  }
});
