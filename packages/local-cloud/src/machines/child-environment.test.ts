// @module-tag programs
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { findMoto } from '../moto/find.js';
import { childEnvironment, type ChildProgram } from './child-environment.js';
import { runHostCommand } from './host-command.js';
import { runQuickCommand } from './quick-command.js';

afterEach(() => vi.unstubAllEnvs());

/** Variables that change how programs behave and may be set in the user's shell for unrelated work. */
const meantForOthers = [
  'NODE_OPTIONS',
  'LD_PRELOAD',
  'GREP_OPTIONS',
  'BASH_ENV',
  'ENV',
  'PYTHONWARNINGS',
  'PYTHONHOME',
  'AWS_PROFILE',
  'AWS_SECRET_ACCESS_KEY',
  'MOTO_ACCOUNT_ID',
  'GITHUB_TOKEN',
  'DOCKER_DEFAULT_PLATFORM',
];

const namesIn = (text: string): readonly string[] => text.split('\n').map((line) => line.split('=')[0] ?? '');

test.each([
  ['a tool of the host', () => runHostCommand('env', [])],
  ['a tool that a shell starts with others', () => runQuickCommand('env', [])],
])('%s gets PATH and no unrelated variables', async (_, printed) => {
  // If these values were passed on, an unloadable library or an unknown option would crash or disturb the child process.
  for (const name of meantForOthers) vi.stubEnv(name, '/nowhere');
  vi.stubEnv('LC_ALL', 'de_DE.UTF-8');
  const names = namesIn(await printed());
  expect(names).toContain('PATH');
  expect(names.filter((name) => [...meantForOthers, 'LC_ALL'].includes(name))).toEqual([]);
});

test("Docker commands use the engine that runs the machines, regardless of the shell's context", async () => {
  const folder = await mkdtemp(join(tmpdir(), 'child-environment-'));
  try {
    const seen = join(folder, 'seen');
    await writeFile(join(folder, 'docker'), `#!/bin/sh\n/usr/bin/env >${seen}\n`, { mode: 0o755 });
    vi.stubEnv('DOCKER_CONTEXT', 'far-away');
    vi.stubEnv('DOCKER_HOST', 'unix:///run/other.sock');
    vi.stubEnv('NODE_OPTIONS', '--inspect');
    expect(await findMoto(folder, { HOME: folder })).toMatchObject({ kind: 'container' });
    const lines = (await runHostCommand('cat', [seen])).split('\n');
    expect(lines).toContain('DOCKER_CONTEXT=default');
    expect(lines).toContain('DOCKER_HOST=unix:///run/other.sock');
    expect(namesIn(lines.join('\n'))).not.toContain('NODE_OPTIONS');
  } finally {
    await rm(folder, { recursive: true });
  }
});

test.each<[ChildProgram, readonly string[]]>([
  ['tool', ['PATH', 'http_proxy', 'APT_CONFIG']],
  ['docker', ['PATH', 'http_proxy', 'DOCKER_HOST', 'DOCKER_CONFIG', 'DOCKER_CONTEXT']],
  ['moto', ['PATH', 'PYTHONPATH', 'PYENV_VERSION']],
])('%s gets the variables it needs', (program, needed) => {
  const all = [
    'PATH',
    'http_proxy',
    'APT_CONFIG',
    'DOCKER_HOST',
    'DOCKER_CONFIG',
    'PYTHONPATH',
    'PYENV_VERSION',
  ];
  const environment = Object.fromEntries([...all, ...meantForOthers].map((name) => [name, 'x']));
  expect(Object.keys(childEnvironment(program, environment))).toEqual(needed);
});
