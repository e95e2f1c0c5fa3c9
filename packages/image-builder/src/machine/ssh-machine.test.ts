// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExecOptions, SshSession, UploadedFile } from '@moult/aws/internal';
import { expect, onTestFinished, test } from 'vitest';
import { sshMachine } from './ssh-machine.js';

const file = (path: string, more: Partial<UploadedFile> = {}): UploadedFile => ({
  path,
  mode: 0o644,
  content: Buffer.from(path),
  ...more,
});

/** A fake SSH session whose `tar` exits with this code. It records the commands and the paths in each archive. */
function session(tarCode: number) {
  const ran: string[] = [];
  const inputs: Buffer[] = [];
  const one: Pick<SshSession, 'target' | 'exec'> = {
    target: {
      name: 'i-1',
      host: '192.0.2.1',
      user: 'admin',
      auth: { kind: 'key', privateKey: '' },
      hostKeys: [],
    },
    exec: (command: string, { input = '' }: ExecOptions) => {
      const isTar = command.startsWith('sudo -n tar ');
      const text = Buffer.from(input).toString();
      ran.push(isTar ? `tar ${(text.match(/^\/?\w+(\/\w+)+/gm) ?? []).join(' ')}` : text);
      inputs.push(Buffer.from(input));
      const code = isTar ? tarCode : 0;
      return Promise.resolve({ ended: { kind: 'exited', code }, stdout: '', stderr: '' });
    },
  };
  return { ran, inputs, machine: sshMachine(one as SshSession) };
}

const files = [
  file('/etc/a'),
  file('/etc/b'),
  file('/etc/theirs', { owner: 'daemon:bin' }),
  file('/srv/large', { content: Buffer.alloc(1024 * 1024 + 1, 'x') }),
];

test('small root-owned files are uploaded in one archive, and others individually', async () => {
  const { machine, ran } = session(0);
  await machine.place(files, {});
  expect(ran).toHaveLength(3);
  expect(ran[0]).toMatch(/^tar .*etc\/a/);
  expect(ran[1]).toBe('/etc/theirs');
  expect(ran[2]).toMatch(/^x+$/);
});

test('if the archive cannot be unpacked, files are uploaded individually to identify the error', async () => {
  const { machine, ran } = session(2);
  await machine.place(files, {});
  expect(ran.slice(1, 4)).toEqual(['/etc/a', '/etc/b', '/etc/theirs']);
});

test('tar reads back every byte and mode, of long paths too', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'tar-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const packed = [
    file('/etc/empty', { mode: 0o600, content: Buffer.alloc(0) }),
    file('/usr/lib/a b', { mode: 0o4755, content: Buffer.alloc(512, 0xff) }),
    file(`/opt/${'long/'.repeat(60)}${'ü'.repeat(80)}`),
  ];
  const { machine, inputs } = session(0);
  await machine.place(packed, {});
  expect(inputs).toHaveLength(1);
  const { status, stderr } = spawnSync('tar', ['-xpmf', '-', '-C', folder], {
    input: inputs[0],
    encoding: 'utf8',
  });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  for (const { path, mode, content } of packed) {
    expect(readFileSync(join(folder, path))).toEqual(content);
    expect(statSync(join(folder, path)).mode & 0o7777).toBe(mode);
  }
});
