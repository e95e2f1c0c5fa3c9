// @module-tag programs
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { shellExports } from './shell-exports.js';

/** Evaluates the exports twice in a shell with the given environment and returns the resulting variables. */
async function after(env: Record<string, string>): Promise<string> {
  const exports = shellExports({ AWS_ACCESS_KEY_ID: "it's" });
  const show = 'echo "$AWS_ACCESS_KEY_ID|${AWS_PROFILE-none}|${AWS_SESSION_TOKEN-none}|$NO_PROXY|$no_proxy"';
  const { stdout } = await execa('/bin/sh', ['-eu', '-c', `${exports}${exports}${show}`], {
    env: { PATH: '/usr/bin:/bin', ...env },
    extendEnv: false,
  });
  return stdout;
}

test('an existing profile and session token do not override the keys', async () => {
  const loopback = '127.0.0.1,localhost';
  expect(await after({ AWS_PROFILE: 'work', AWS_SESSION_TOKEN: 'old' })).toBe(
    `it's|none|none|${loopback}|${loopback}`,
  );
});

test('loopback is added to the existing proxy exceptions', async () => {
  const both = '.corp.example,127.0.0.1,localhost';
  expect(await after({ no_proxy: '.corp.example' })).toBe(`it's|none|none|${both}|${both}`);
  expect(await after({ NO_PROXY: '.corp.example' })).toBe(`it's|none|none|${both}|${both}`);
});
