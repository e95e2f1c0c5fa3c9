// @module-tag programs
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { newLoginKey, parseHostKey } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { keysFound, knownHostsFiles } from './known-host-keys.js';

const { publicKey } = newLoginKey('host');
const key = parseHostKey(publicKey);

test('a key is found under each address, also where the names are hashed', () => {
  const home = mkdtempSync(join(tmpdir(), 'known-hosts-'));
  try {
    const file = join(home, 'known_hosts');
    writeFileSync(file, `192.0.2.7 ${publicKey}\n`);
    execFileSync('ssh-keygen', ['-H', '-f', file], { stdio: 'ignore' });
    const found = execFileSync('ssh-keygen', ['-F', '192.0.2.7', '-f', file], { encoding: 'utf8' });
    expect(found).not.toMatch(/^192/m);
    expect(keysFound(found)).toEqual([key]);
  } finally {
    rmSync(home, { recursive: true });
  }
});

test('CA keys and revoked keys are not host keys', () => {
  expect(
    keysFound(`# Host x found: line 1\n@revoked x ${publicKey}\n@cert-authority x ${publicKey}\n`),
  ).toEqual([]);
});

test('every file of the configuration is searched', () => {
  const settings = 'user ops\nuserknownhostsfile ~/.ssh/known_hosts /srv/hosts\nglobalknownhostsfile none\n';
  expect(knownHostsFiles(settings, '/home/ops')).toEqual(['/home/ops/.ssh/known_hosts', '/srv/hosts']);
});
