import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shellWord } from '@moult/operator/internal';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { workspace } from '../cloud/workspace.js';
import { findOnPath } from './on-path.js';

// These tests run the bundled command, which only believes that it runs on another host or as another user. The soak's part `hosts` has a
// real user and a real sudo.
const moult = join(workspace, 'packages/moult/dist/main.js');
const ordinaryUser = 'process.getuid = () => 1000;';
const arm = `Object.defineProperty(process, 'arch', { value: 'arm64' });`;
const mac = `${ordinaryUser} ${arm} Object.defineProperty(process, 'platform', { value: 'darwin' });`;
const credentials = { AWS_ACCESS_KEY_ID: 'planted-id', AWS_SECRET_ACCESS_KEY: 'planted-secret' };
const otherWays = /next: .*init --ci github.*--cloud aws/;

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-prepare-'));
});

afterEach(() => rm(folder, { recursive: true }));

const disguise = (host: string) => ['--import', `data:text/javascript,${encodeURIComponent(host)}`];

/** The options of a command whose PATH has only the test's folder. */
function inFolder(variables: Record<string, string> = {}) {
  const env = { PATH: folder, HOME: folder, MOULT_OFFLINE: '1', ...credentials, ...variables };
  return { cwd: folder, env, extendEnv: false, reject: false } as const;
}

const run = (host: string, args: string[], variables?: Record<string, string>) =>
  execa(process.execPath, [...disguise(host), ...args], { ...inFolder(variables), stdin: 'ignore' });

async function serveRootlessEngine(): Promise<Record<string, string>> {
  const info = {
    ServerVersion: '26.1.5',
    SecurityOptions: ['name=seccomp,profile=builtin', 'name=rootless'],
  };
  const socket = join(folder, 'docker.sock');
  const server = createServer((_, response) => response.end(JSON.stringify(info))).listen(socket);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { DOCKER_HOST: `unix://${socket}` };
}

describe.each([
  ['macOS', mac],
  ['arm64', arm],
  ['rootless', ordinaryUser],
])('an unsupported host (%s) is told the ways that work, and nothing is installed', (cause, host) => {
  test.each([
    ['moult rehearse', [moult, 'rehearse']],
    ['moult local-cloud up', [moult, 'local-cloud', 'up']],
    ['a clone without npm packages', [join(import.meta.dirname, 'start.mjs'), 'program.ts']],
    ['npm test -- --full', [join(import.meta.dirname, 'start.mjs'), 'program.ts', 'check', '--full']],
  ])('%s', async (_, args) => {
    const { exitCode, stderr } = await run(host, args, await serveRootlessEngine());
    expect(stderr).toContain(cause);
    expect(stderr).toMatch(otherWays);
    expect(exitCode).toBe(1);
    expect(existsSync(join(folder, '.moult'))).toBe(false);
  });
});

test.each(['--cloud aws', '--cloud=aws', '--help', 'check'])(
  'with %s, a clone on a Mac installs its npm packages',
  async (line) => {
    await mkdir(join(folder, 'tools'));
    await writeFile(join(folder, 'tools/bootstrap.mjs'), 'process.exit(42);');
    const { exitCode } = await run(mac, [
      join(import.meta.dirname, 'start.mjs'),
      'program.ts',
      ...line.split(' '),
    ]);
    expect(exitCode).toBe(42);
  },
);

test('on a Mac without Docker and moto, --cloud aws needs Terraform and then calls AWS', async () => {
  let calls = 0;
  const server = createServer((_, response) => {
    calls += 1;
    response.writeHead(403).end();
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const variables = {
    AWS_ENDPOINT_URL: `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`,
    AWS_REGION: 'us-east-1',
  };
  const args = [moult, 'rehearse', '--cloud', 'aws', '--yes'];
  expect((await run(mac, args, variables)).stderr).toMatch(/^Terraform: /);
  expect(calls).toBe(0);
  await writeFile(join(folder, 'terraform'), '#!/bin/sh\necho Terraform v1.11.4\n', { mode: 0o755 });
  await writeFile(join(folder, '.terraformrc'), 'provider_installation {\n  direct {}\n}\n');
  const { stderr } = await run(mac, args, variables);
  expect(calls, stderr).toBeGreaterThan(0);
});

describe('a user who is not root', () => {
  const args = [moult, 'rehearse', 'prod', '--record', 'my $record.json'];
  const commandLine = `env PATH="$PATH" HOME="$HOME" npx moult rehearse prod --record 'my $record.json'`;
  const calls = () => readFile(join(folder, 'calls'), 'utf8').catch(() => '');

  async function installSudo(version = 'Sudo version 1.9.13p3'): Promise<void> {
    const script = `[ "$1" = --version ] && echo '${version}' && exit\nprintf '%s\\n' "$@" >calls\nexit 7`;
    await writeFile(join(folder, 'sudo'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }

  async function answerInTerminal(input: string, wrap = (command: string) => command) {
    const command = [process.execPath, ...disguise(ordinaryUser), ...args].map(shellWord).join(' ');
    const script = (await findOnPath(process, 'script')) ?? 'script';
    return execa(script, ['--quiet', '--return', '--command', wrap(command), '/dev/null'], {
      ...inFolder(),
      input,
    });
  }

  beforeEach(async () => {
    const cluster = { name: 'kv', service: { name: 'etcd', version: '3.5.16' }, environments: { prod: {} } };
    const config = `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(cluster)});`;
    await writeFile(join(folder, 'moult.config.ts'), config);
    await installSudo();
  });

  test('gets the same command under sudo without a terminal, and the names of the AWS variables', async () => {
    const { exitCode, stderr } = await run(ordinaryUser, args);
    expect(stderr).toContain(`next: sudo --preserve-env ${commandLine}`);
    expect(stderr).toContain('AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY');
    expect(stderr).not.toContain('planted');
    expect([exitCode, await calls()]).toEqual([1, '']);
  });

  test('gets a list of variables for sudo-rs, and other advice without sudo', async () => {
    await installSudo('sudo-rs 0.2.5');
    expect((await run(ordinaryUser, args)).stderr).toMatch(
      /next: sudo --preserve-env=\S*AWS_SECRET_ACCESS_KEY/,
    );
    await rm(join(folder, 'sudo'));
    expect((await run(ordinaryUser, args)).stderr).toContain(
      'log in as root and run: npx moult rehearse prod',
    );
  });

  test('accepts the offer in a terminal, and gets the exit code of the repeated command', async () => {
    expect((await answerInTerminal('Y\n')).exitCode).toBe(7);
    expect(await calls()).toMatch(/^--preserve-env\nenv\n[^]*main\.js\nprod\n--record\nmy \$record\.json\n$/);
    expect(await calls()).not.toContain('planted');
  });

  test('is not prompted by a background job', async () => {
    const { exitCode, stdout } = await answerInTerminal('y\n', (command) => `set -m; ${command} & wait $!`);
    expect(stdout).not.toContain('[Y/n]');
    expect(stdout).toContain('next: sudo');
    expect([exitCode, await calls()]).toEqual([1, '']);
  });

  test('declines the offer, and sudo does not run', async () => {
    const { exitCode, stdout } = await answerInTerminal('n\n');
    expect(stdout).toContain('[Y/n]');
    expect([exitCode, await calls()]).toEqual([1, '']);
  });
});
