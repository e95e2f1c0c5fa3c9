// @module-tag programs
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

const library = join(import.meta.dirname, '../node/files/lib/ahead.sh');

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ahead-'));
  writeFileSync(join(folder, 'ahead.sh'), readFileSync(library, 'utf8').replaceAll('/run/moult', folder));
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** Runs a shell script after sourcing ahead.sh, and returns its output. `$secret` is the value of the cluster's secret. */
function shell(script: string): string {
  const service = `service_secrets() { echo asked; [ "$secret" != none ] || exit 1; mkdir "$1"; echo "$secret" >"$1/key"; }`;
  return execFileSync('sh', ['-euc', `cd "$1"; . ./ahead.sh; ${service}\n${script}`, 'sh', folder], {
    encoding: 'utf8',
  });
}

test('prefetched secrets are used without another request', () => {
  expect(shell('secret=1; fetch_ahead; secret=2; take_secrets "$PWD/now"; cat now/key')).toBe('asked\n1\n');
});

test('prefetched secrets are not used after a minute, or twice', () => {
  const late = 'touch -d "-61 seconds" ahead';
  const take = 'take_secrets "$PWD/now"; cat now/key; rm -r now';
  expect(shell(`secret=1; fetch_ahead; ${late}; secret=2; ${take}; secret=3; ${take}`)).toBe(
    'asked\nasked\n2\nasked\n3\n',
  );
});

test('secrets that the prefetch missed are requested again, and only then is their absence an error', () => {
  const script = 'secret=none; fetch_ahead || echo no; (take_secrets "$PWD/now") || echo "no again"; ls';
  expect(shell(script)).toBe('asked\nno\nasked\nno again\nahead.sh\n');
});
