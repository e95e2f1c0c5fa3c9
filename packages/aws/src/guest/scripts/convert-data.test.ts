// @module-tag programs
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { guestAnswerSchema } from '../protocol.js';
import { convertDataScript } from './convert-data.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'convert-script-'));
  writeFileSync(join(folder, 'convert-data'), '#!/bin/sh\n', { mode: 0o755 });
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Runs the script against a unit that reports these states, one per query; the last one repeats. */
function answered(states: readonly string[], journal = 'your installation uses tables with OIDs'): unknown {
  writeFileSync(join(folder, 'states'), `${states.join('\n')}\n`);
  const programs = {
    sleep: ':',
    mountpoint: `[ ! -e ${folder}/unmounted ]`,
    journalctl: `cat <<'JOURNAL'\n${journal}\nJOURNAL`,
    'systemd-run': `echo "$*" >>${folder}/begun`,
    systemctl: `case "$*" in
is-system-running) cat ${folder}/system 2>/dev/null || echo degraded ;;
*InvocationID*) echo 4711 ;;
*Description*) cat ${folder}/order 2>/dev/null || echo order-2 ;;
show*) head -n 1 ${folder}/states; [ "$(wc -l <${folder}/states)" -eq 1 ] || sed -i 1d ${folder}/states ;;
*) echo "$*" >>${folder}/acts ;;
esac`,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const script = convertDataScript.replaceAll('/usr/lib/moult/', `${folder}/`);
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  const { stdout } = spawnSync('sh', ['-c', script, 'convert', 'check', '17.2', 'order-2'], {
    encoding: 'utf8',
    env,
  });
  return guestAnswerSchema.parse(JSON.parse(stdout));
}

const noted = (what: 'begun' | 'acts'): string =>
  existsSync(join(folder, what)) ? readFileSync(join(folder, what), 'utf8') : '';

test('the work is started once, and done when its unit has succeeded', () => {
  expect(answered(['inactive', 'activating', 'active'])).toEqual({ kind: 'done', result: {} });
  expect(noted('begun')).toContain(`${folder}/convert-data check 17.2`);
  expect(noted('acts')).toBe('stop moult-data-check.service\n');
});

test('a success includes the notes for the operator', () => {
  const journal =
    'convert-data: copying\nconvert-data: note: there are no statistics yet\nconvert-data: done';
  expect(answered(['inactive', 'active'], journal)).toEqual({
    kind: 'done',
    result: { says: 'there are no statistics yet ' },
  });
});

test('an instance that has not mounted its data starts nothing', () => {
  writeFileSync(join(folder, 'unmounted'), '');
  expect(answered(['inactive'])).toMatchObject({ kind: 'again' });
  expect(noted('begun')).toBe('');
});

// Safety rule: two concurrent conversions would modify the same files.
test('work in progress is not started again, and reports its progress', () => {
  expect(answered(['activating'])).toEqual({
    kind: 'again',
    because: expect.stringContaining('at work: your installation uses tables') as string,
  });
  expect(noted('begun')).toBe('');
});

test('work that has logged nothing is reported without a colon', () => {
  expect(answered(['activating'], '')).toEqual({ kind: 'again', because: 'at work' });
});

test('failed work is refused with its log, and can be started again', () => {
  expect(answered(['inactive', 'failed'])).toEqual({
    kind: 'refused',
    because: expect.stringContaining('uses tables with OIDs') as string,
  });
  expect(noted('acts')).toBe('reset-failed moult-data-check.service\n');
});

test('work that a shutdown interrupted is not refused, so that another instance can continue', () => {
  writeFileSync(join(folder, 'system'), 'stopping');
  expect(answered(['activating', 'activating', 'failed'])).toEqual({
    kind: 'again',
    because: 'the machine is shutting down',
  });
});

test('an image without such a program is refused', () => {
  rmSync(join(folder, 'convert-data'));
  expect(answered(['inactive'])).toMatchObject({ kind: 'refused' });
});

// Safety rule: the result of an earlier command's systemd job must not count as this command's, or a member that never ran this command
// would appear to have completed it.
test.each(['active', 'failed'])(
  'work for an earlier command that ended as %s is not taken as this one’s result',
  (state) => {
    writeFileSync(join(folder, 'order'), 'order-1');
    expect(answered([state, 'inactive', 'active'])).toMatchObject({ kind: 'done' });
    expect(noted('begun')).toContain('--description=order-2');
    expect(noted('acts')).toMatch(/^stop moult-data-check\.service\nreset-failed /);
  },
);
