import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { createProgram } from './cli/program.js';

interface Host {
  readonly platform: NodeJS.Platform;
  readonly arch: NodeJS.Architecture;
  /** The engine's security option. */
  readonly option: string;
}

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

/** Runs a command as an ordinary user of such a host, with a fake Docker Engine. */
async function runOn({ platform, arch, option }: Host, ...args: string[]) {
  const folder = await mkdtemp(join(tmpdir(), 'local-cloud-host-'));
  const engine = createServer((_request, response) => {
    response.end(
      JSON.stringify({ NCPU: 2, SecurityOptions: [`name=${option}`], Version: '26.1.5', ApiVersion: '1.45' }),
    );
  });
  await once(engine.listen(join(folder, 'socket')), 'listening');
  onTestFinished(async () => {
    engine.close();
    await rm(folder, { recursive: true, force: true });
  });
  vi.stubEnv('DOCKER_HOST', `unix://${folder}/socket`);
  vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
  vi.spyOn(process, 'arch', 'get').mockReturnValue(arch);
  vi.spyOn(process, 'getuid').mockReturnValue(1000);
  const result = { stdout: '', stderr: '', code: -1 };
  await createProgram({
    stdout: (text) => void (result.stdout += text),
    stderr: (text) => void (result.stderr += text),
    exit: (code) => void (result.code = code),
  }).parseAsync(args, { from: 'user' });
  return result;
}

const supported: Host = { platform: 'linux', arch: 'x64', option: 'apparmor' };
const alternatives = /moult init --ci github.*moult rehearse --cloud aws/;

describe.each<[string, Host]>([
  ['macOS', { ...supported, platform: 'darwin' }],
  ['arm64', { ...supported, arch: 'arm64' }],
  ['rootless', { ...supported, option: 'rootless' }],
  ['userns-remap', { ...supported, option: 'userns' }],
])('an unsupported host (%s)', (reason, host) => {
  test('is refused by up, with the alternatives', async () => {
    const { stderr, code } = await runOn(host, 'up');
    expect(stderr).toContain(reason);
    expect(stderr).toMatch(alternatives);
    expect(code).toBe(1);
  });

  test('is the only finding of doctor', async () => {
    const { stdout, code } = await runOn(host, 'doctor', '--json');
    expect(JSON.parse(stdout)).toMatchObject({
      runs: false,
      findings: [
        {
          verdict: 'missing',
          says: expect.stringContaining(reason) as string,
          type: expect.stringMatching(alternatives) as string,
        },
      ],
    });
    expect(code).toBe(1);
  });
});

test('on a supported host, up asks for root', async () => {
  expect((await runOn(supported, 'up')).stderr).toContain('need root');
});
