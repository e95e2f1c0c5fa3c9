// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

const script = join(import.meta.dirname, '../node/files/lib/boot-test');
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'boot-test-'));
  const text = readFileSync(script, 'utf8').replaceAll('/usr/lib/moult', folder);
  writeFileSync(join(folder, 'boot-test'), text);
  writeFileSync(join(folder, 'metadata.sh'), 'await_imds() { :; }\n');
  writeFileSync(join(folder, 'service.sh'), 'service_checks() { check "the service is there" true; }\n');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** The simulated state of the instance under test. */
interface Machine {
  /** The metadata service's response to a request without a token. */
  readonly metadata: string;
  /** The state of moult-address.service. */
  readonly address: string;
  readonly chrony: 'enabled' | 'disabled';
  /** `host`: the instance is a container and cannot set the clock. */
  readonly clock: 'right' | 'wrong' | 'host';
}

const fit: Machine = { metadata: '401', address: 'active', chrony: 'enabled', clock: 'right' };

/** Runs the boot test on a healthy instance with these differences. */
function tested(but: Partial<Machine> = {}): { readonly status: number | null; readonly stdout: string } {
  const { metadata, address, chrony, clock } = { ...fit, ...but };
  const programs = {
    curl: `printf '${metadata}'`,
    systemctl: `case $1 in
is-active) echo ${address}; [ ${address} = active ] ;;
is-enabled) echo ${chrony}; [ ${chrony} = enabled ] ;;
show) echo ${clock === 'host' ? 'no' : 'yes'} ;;
esac`,
    chronyc: `[ "$*" = '-n waitsync 30 0.25 0 1' ] && [ ${clock} = right ]`,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  const { status, stdout } = spawnSync('sh', [join(folder, 'boot-test')], { encoding: 'utf8', env });
  return { status, stdout };
}

const well = `ok metadata needs a token
ok the address is followed
ok the clock is right
ok the service is there
`;

test('a healthy instance passes and lists each check', () => {
  expect(tested()).toEqual({ status: 0, stdout: well });
});

// Safety rule: with IMDSv1, a server-side request forgery could obtain the instance role's credentials.
test('the boot test fails if IMDSv1 is enabled, and reports the response', () => {
  const { status, stdout } = tested({ metadata: '200' });
  expect(status).toBe(1);
  expect(stdout).toMatch(
    /^FAILED metadata needs a token: the metadata service answers 200 without a token *$/m,
  );
});

test('the boot test fails if moult-address is not running, and still runs the other checks', () => {
  const { status, stdout } = tested({ address: 'failed' });
  expect(status).toBe(1);
  expect(stdout).toMatch(
    /^FAILED the address is followed: failed *\nok the clock is right\nok the service is there$/m,
  );
});

test('the boot test fails if the clock is wrong or chrony is disabled', () => {
  expect(tested({ clock: 'wrong' }).stdout).toMatch(/^FAILED the clock is right/m);
  expect(tested({ clock: 'wrong' }).status).toBe(1);
  expect(tested({ chrony: 'disabled' }).stdout).toMatch(
    /^FAILED the clock is right: chrony.service is not enabled *$/m,
  );
});

test('the clock is not checked if it belongs to the host', () => {
  expect(tested({ clock: 'host' })).toEqual({ status: 0, stdout: well });
});
