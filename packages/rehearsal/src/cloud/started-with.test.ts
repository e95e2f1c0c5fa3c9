// @module-tag programs
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { sourcesEnvironment, toolEnvironment } from './started-with.js';

const shell = {
  PATH: process.env['PATH'] ?? '',
  DOCKER_HOST: 'unix:///run/other.sock',
  MOULT_OFFLINE: '1',
  NODE_OPTIONS: '--no-such-option',
  GIT_DIR: '/nowhere',
  LD_PRELOAD: '/nowhere',
  TF_WORKSPACE: 'other',
  BASH_ENV: '/nowhere',
  PYTHONPATH: '/nowhere',
  DOCKER_CONTEXT: 'other',
  GREP_OPTIONS: '-v',
};

/** The names of the environment variables that a child process receives. */
async function seenWith(env: Record<string, string>): Promise<readonly string[]> {
  const script = 'console.log(JSON.stringify(Object.keys(process.env)))';
  const { stdout } = await execa(process.execPath, ['-e', script], { env, extendEnv: false });
  return JSON.parse(stdout) as string[];
}

test('a rehearsal’s child process gets only the variables that it needs', async () => {
  expect(await seenWith(toolEnvironment(shell))).toEqual(['PATH']);
  expect((await seenWith(sourcesEnvironment(shell))).toSorted()).toEqual([
    'DOCKER_HOST',
    'MOULT_OFFLINE',
    'PATH',
  ]);
});
