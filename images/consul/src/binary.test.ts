// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const script = join(import.meta.dirname, '../recipe/tests/binary.sh');

/** Runs the image's binary test against a fake `consul` that reports the given version, and returns the output. */
function tested(says: string, expected: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'binary-'));
  try {
    const programs = { consul: `echo '${says}'`, od: 'echo 62', uname: 'echo x86_64' };
    for (const [name, text] of Object.entries(programs))
      writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    const text = readFileSync(script, 'utf8').replaceAll('/usr/local/bin', folder);
    const env = {
      PATH: `${folder}:${process.env['PATH'] ?? ''}`,
      MOULT_SOURCE_CONSUL_VERSION: expected,
    };
    const { status, stdout, stderr } = spawnSync('sh', ['-c', text], { encoding: 'utf8', env });
    return `${String(status)} ${stdout}${stderr}`.trim();
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test.each(['1.8.7', '1.21.7+ent', '2.1.0', '2.1.0+ent.fips1403'])(
  'Consul %s passes the version check',
  (version) => {
    expect(tested(`Consul v${version}`, version)).toBe('0');
  },
);

test('the version check distinguishes Enterprise from the Community Edition', () => {
  expect(tested('Consul v2.1.0+ent', '2.1.0')).toBe('1 the binary is Consul 2.1.0+ent, expected 2.1.0');
  expect(tested('Consul v2.1.0', '2.1.0+ent')).toBe('1 the binary is Consul 2.1.0, expected 2.1.0+ent');
});
