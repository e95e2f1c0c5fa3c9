// @module-tag programs
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '..');

/** The secrets that a server with this Consul version fetches, given the list in its `secrets` setting. */
function fetched(version: string, named: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'licence-'));
  try {
    cpSync(join(root, 'recipe/files/lib/service-1.sh'), join(folder, 'service-1.sh'));
    writeFileSync(join(folder, 'consul-version'), `${version}\n`);
    writeFileSync(join(folder, 'secrets'), '#!/bin/sh\nshift 2; echo "$*"\n', { mode: 0o755 });
    const told = `setting() { echo '${named}'; }; imds_absent=3; imds_known() { echo server; }\n`;
    const text = readFileSync(join(root, 'recipe/files/lib/service.sh'), 'utf8');
    const script = `set -eu\n${told}${text}\nservice_secrets /run/x`.replaceAll('/usr/lib/moult', folder);
    const { stdout, stderr } = spawnSync('sh', ['-c', script], { encoding: 'utf8' });
    return `${stdout}${stderr}`.trim();
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test('a Consul Enterprise server fetches its licence, even if it is not listed', () => {
  expect(fetched('2.1.0+ent', 'gossip-key')).toBe('gossip-key license');
  expect(fetched('2.1.0+ent', 'gossip-key,license')).toBe('gossip-key license');
  expect(fetched('2.1.0+ent', 'license,gossip-key')).toBe('license gossip-key');
});

test('the Community Edition and the image test instance need no licence', () => {
  expect(fetched('2.1.0', 'gossip-key')).toBe('gossip-key');
  expect(fetched('2.1.0+ent', '')).toBe('');
});
