import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { definitionDigest } from './digest.js';
import { createScriptDefinition, type ScriptImage } from './script-definition.js';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'script-definition-'));
});
afterAll(() => rm(folder, { recursive: true }));

const base = { Name: 'debian-12-amd64-20260101', OwnerId: '136693071363' };

async function load(text: string, more: Partial<ScriptImage> = {}, path = 'install.sh') {
  const script = join(folder, path);
  await mkdir(dirname(script), { recursive: true });
  await writeFile(script, text);
  return createScriptDefinition({ base, script, name: 'kv', ...more });
}

test('a copy of the script with a byte-order mark and CRLF in another folder is the same image', async () => {
  const plain = await load('#!/bin/bash\necho a\n');
  const saved = await load('\uFEFF#!/bin/bash\r\necho a\r\n', {}, 'elsewhere/install.sh');
  expect(saved.contents.get('install.sh')?.toString()).toBe('#!/bin/bash\necho a\n');
  expect(definitionDigest(saved)).toBe(definitionDigest(plain));
});

test('another script or root size is another image', async () => {
  const all = [await load('echo a'), await load('echo b'), await load('echo a', { rootGiB: 20 })];
  expect(new Set(all.map(definitionDigest)).size).toBe(3);
});

test.each([
  ['debian-12-amd64-20260101', 'admin'],
  ['ubuntu/images/hvm-ssd-gp3/ubuntu-noble-24.04-amd64-server-20260101', 'ubuntu'],
  ['al2023-ami-2023.6.20260101.0-kernel-6.1-x86_64', 'ec2-user'],
  ['amzn2-ami-kernel-5.10-hvm-2.0.20260101.0-x86_64-gp2', 'ec2-user'],
  ['RHEL-9.4.0_HVM-20260101-x86_64-0-Hourly2-GP3', 'ec2-user'],
  ['Rocky-9-EC2-Base-9.4-20260101.0.x86_64', 'rocky'],
])('the login user of %s is %s', async (Name, user) => {
  expect((await load('true', { base: { ...base, Name } })).definition.user).toBe(user);
});

test('a given user is used, and an ARM image is built on an ARM instance', async () => {
  const { definition } = await load('true', { user: 'ops', base: { ...base, Architecture: 'arm64' } });
  expect(definition).toMatchObject({ user: 'ops', instanceType: 't4g.small' });
});

test('a missing script, an empty script and an invalid name are refused', async () => {
  await expect(createScriptDefinition({ base, script: join(folder, 'none.sh'), name: 'kv' })).rejects.toThrow(
    /^--script: .*none\.sh cannot be read/,
  );
  await expect(load('\uFEFF\r\n')).rejects.toThrow(/install\.sh is empty/);
  await expect(load('true', { name: 'My Image' })).rejects.toThrow(/name: must be/);
});
