// @module-tag programs
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RootFolder, runAsText } from '@moult/guest-files/internal/root-folder';
import { afterEach, beforeEach, expect, test } from 'vitest';

const script = join(import.meta.dirname, '../recipe/files/lib/consul-configure');
let folder: string;
let root: RootFolder;

/** Stubs for the shell functions that give consul-configure a server's settings and secrets. */
const told = `say() { echo "$*" >&2; }
die() { say "$*"; exit 1; }
await_imds() { :; }
setting() { case $1 in servers) echo 3 ;; esac; }
required() { case $1 in node) echo consul-1 ;; environment) echo prod ;; volume) echo vol-1 ;; esac; }
consul_type() { echo server; }
tls_name() { echo tls; }
take_secrets() { cp -r "$(dirname "$1")/../ssm" "$1"; }
`;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'configure-'));
  for (const name of ['bin', 'data/consul', 'run', 'ssm']) mkdirSync(join(folder, name), { recursive: true });
  root = new RootFolder(folder);
  writeFileSync(join(folder, 'run-as'), runAsText, { mode: 0o755 });
  writeFileSync(join(folder, 'service-address'), '10.0.1.16\n');
  writeFileSync(join(folder, 'data/bootstrapped'), '');
  for (const name of ['metadata.sh', 'service.sh', 'ahead.sh']) writeFileSync(join(folder, name), '');
  writeFileSync(join(folder, 'metadata.sh'), told);
  const programs = { install: 'for last; do :; done; mkdir -p "$last"', chgrp: '', mountpoint: '' };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, 'bin', name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
});
afterEach(() => rmSync(folder, { recursive: true }));

/** The configuration that a server with this Consul would start with. */
function configured(version = '1.8.7'): Record<string, unknown> {
  writeFileSync(join(folder, 'consul-version'), `${version}\n`);
  const text = readFileSync(script, 'utf8')
    .replaceAll('/usr/lib/moult', folder)
    .replaceAll('/run/moult', folder)
    .replaceAll('/run/consul', join(folder, 'run'))
    .replaceAll('/var/lib/moult/data', join(folder, 'data'));
  const { status, stderr } = root.run('sh', ['-c', text, 'consul-configure']);
  expect({ status, stderr: status === 0 ? '' : stderr }).toEqual({ status: 0, stderr: '' });
  return JSON.parse(readFileSync(join(folder, 'run/config/consul.json'), 'utf8')) as Record<string, unknown>;
}

const secrets = (...names: readonly string[]): void => {
  for (const name of names) writeFileSync(join(folder, 'ssm', name), name);
};

// Safety rule: Consul refuses to start if server_metadata.json is over a week old, as after a destroy that kept the data.
test.each([
  ['of a server that was away for eight days', 8 * 86_400, false],
  ['of one that was away for a night', 12 * 3_600, false],
  ['of one that ran an hour ago', 3_600, true],
])('server_metadata.json %s is kept: %s', (_of, agoSeconds, kept) => {
  const note = join(folder, 'data/consul/server_metadata.json');
  writeFileSync(note, JSON.stringify({ last_seen_unix: Math.floor(Date.now() / 1000) - agoSeconds }));
  configured();
  expect(existsSync(note)).toBe(kept);
});

test('an empty server_metadata.json, as a crash leaves it, is removed, and no other data', () => {
  const note = join(folder, 'data/consul/server_metadata.json');
  writeFileSync(note, '');
  writeFileSync(join(folder, 'data/consul/node-id'), 'x');
  configured();
  expect([existsSync(note), existsSync(join(folder, 'data/consul/node-id'))]).toEqual([false, true]);
});

test('root does not read a file through a link in place of server_metadata.json', () => {
  const note = join(folder, 'data/consul/server_metadata.json');
  root.write('recent', JSON.stringify({ last_seen_unix: Math.floor(Date.now() / 1000) }));
  root.plantLink(note, 'recent');
  const before = root.read();
  configured();
  expect([readdirSync(join(folder, 'data/consul')), root.read()]).toEqual([[], before]);
});

test('the configuration uses the option names of the Consul version', () => {
  secrets('tls-ca', 'tls-cert', 'tls-key');
  const pair = { verify_incoming: true, verify_outgoing: true };
  expect(configured('1.10.1')).toMatchObject({ ui: true, ...pair, verify_server_hostname: true });
  for (const version of ['1.12.0', '1.21.7+ent', '2.0.1']) {
    const configuration = configured(version);
    expect(configuration).toMatchObject({
      ui_config: { enabled: true },
      tls: { defaults: pair, internal_rpc: { verify_server_hostname: true } },
    });
    expect(Object.keys(configuration)).not.toContain('verify_incoming');
    expect(Object.keys(configuration)).not.toContain('ui');
  }
});

test('a licence secret is written where Consul Enterprise reads it', () => {
  expect(configured()).not.toHaveProperty('license_path');
  secrets('license');
  expect(configured('1.21.7+ent')['license_path']).toBe(join(folder, 'run/secrets/license'));
});
