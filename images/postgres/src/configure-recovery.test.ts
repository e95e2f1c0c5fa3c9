// @module-tag programs
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const script = readFileSync(join(import.meta.dirname, '../cluster/recovery/configure-recovery'), 'utf8');

test('Patroni runs pg_rewind and postgres through the scripts of the image', () => {
  const folder = mkdtempSync(join(tmpdir(), 'moult-recovery-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const config = join(folder, 'patroni.json');
  writeFileSync(config, JSON.stringify({ postgresql: { bin_dir: '/programs' } }));
  const local = script
    .replace(
      '. /usr/lib/moult/postgres-data.sh',
      () => 'as_postgres() { "$@"; }; write_file() { cat >"$1"; }',
    )
    .replace('/run/postgres/patroni.json', config);
  execFileSync('sh', ['-c', local]);
  expect(JSON.parse(readFileSync(config, 'utf8'))).toEqual({
    postgresql: {
      bin_dir: '/programs',
      bin_name: { pg_rewind: '/usr/lib/moult/rewind', postgres: '/usr/lib/moult/run-postgres' },
    },
  });
});
