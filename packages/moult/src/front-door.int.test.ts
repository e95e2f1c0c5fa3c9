import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';

let folder: string;
const options = () =>
  ({
    cwd: folder,
    encoding: 'utf8',
    env: { ...process.env, PATH: `${folder}/bin:${process.env['PATH'] ?? ''}` },
  }) as const;
const moult = (...args: string[]) => spawnSync('moult', args, options());

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'moult-front-door-'));
  mkdirSync(join(folder, 'bin'));
  const script = `#!/bin/sh\nexec node '${join(import.meta.dirname, '../dist/main.js')}' "$@"\n`;
  writeFileSync(join(folder, 'bin/moult'), script, { mode: 0o755 });
  const cluster =
    "{ name: 'orders', service: { name: 'etcd', version: '3.5.30' }, environments: { staging: {}, prod: {} } }";
  writeFileSync(
    join(folder, 'moult.config.ts'),
    `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${cluster});\n`,
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

test('the help fits one screen, and begins with the commands for your own cluster', () => {
  const lines = moult('--help').stdout.split('\n');
  expect(lines.length).toBeLessThanOrEqual(24);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  const commands = lines.flatMap((line) => /^ {2}(\S+)/.exec(line)?.[1] ?? []);
  expect(commands.slice(0, 6)).toEqual(['init', 'rehearse', 'build', 'plan', 'apply', 'status']);
  expect(moult('help', 'all').stdout).toContain('infra-postgres-v3');
});

test('a command whose reader has exited ends without a stack trace', () => {
  const script = '{ moult service print kafka; echo "exit $?" >&2; } | true';
  expect(spawnSync('sh', ['-c', script], options()).stderr).toBe('exit 141\n');
});

test.each([['apply'], ['infra-v2', 'rollback']])(
  'help %s shows its own options first, and an example',
  (...command) => {
    expect(moult('help', ...command).stdout).toMatch(/--yes[^]*\nSettings:\n[^]*--region[^]*\nExample:\n/);
  },
  60_000,
);

test('help all has headings, and mentions passwords', () => {
  expect(moult('help', 'all').stdout).toMatch(/\nData and credentials:\n[^]*renew-certificates .*passwords/);
});

test.each([['destry'], ['help', 'destry']])('%s fails, and suggests no destructive command', (...args) => {
  const { status, stderr } = moult(...args);
  expect([status, stderr]).toEqual([1, expect.stringContaining("unknown command 'destry'")]);
  expect(stderr).not.toContain('destroy');
});

test('upgrade points to apply', () => {
  expect(moult('upgrade', 'prod')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('moult apply ENV') as string,
  });
});

test.each([
  ['moult ap', ['apply']],
  ['moult fi', ['finalize']],
  ['moult finalize pr', ['prod']],
  ['moult apply pr', ['prod']],
  ['moult apply prod --sk', ['--skip-rehearsal']],
  ['moult infra-v2 sw', ['switchover', 'sweep']],
  ['moult infra-v2 upg', ['upgrade']],
  ['moult init po', ['postgres']],
])(
  'bash completes %s',
  (line, expected) => {
    const script =
      'source <(moult completion bash); COMP_WORDS=($1); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _moult; echo "${COMPREPLY[*]}"';
    expect(execFileSync('bash', ['-c', script, 'bash', line], options()).trim().split(' ')).toEqual(expected);
  },
  120_000,
);
