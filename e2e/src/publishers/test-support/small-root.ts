import { cp, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Machine } from '@moult/image-builder/internal/build-steps';
import { execa } from 'execa';
import { writeWithFolders } from './archives.js';

/** The programs that unpack and place files. They are copied from the host. */
const hostPrograms = [
  'sh',
  'chmod',
  'cp',
  'dpkg-deb',
  'find',
  'gzip',
  'install',
  'ln',
  'mkdir',
  'mktemp',
  'rm',
  'tar',
  'unzip',
];

/** Replacements of the programs that need a whole system. The machine tests of the images run the real ones. */
const replacements = {
  'apt-get': 'for word; do case $word in *.deb) dpkg-deb -x "$word" / ;; esac; done',
  dpkg: 'echo amd64',
  'dpkg-divert': '',
  groupadd: 'for name; do :; done; echo "$name:x:900:" >>/etc/group',
  ldconfig: '',
  localedef: '',
  systemctl: '',
  useradd: 'for name; do :; done; echo "$name:x:900:900::/:" >>/etc/passwd',
};

/** Turns a folder into a root file system in which a recipe's scripts can unpack their sources. It needs root, but mounts nothing. */
export async function createSmallRoot(root: string): Promise<Machine> {
  await copyHostPrograms(root);
  for (const [name, script] of Object.entries(replacements))
    await writeWithFolders(join(root, 'bin', name), `#!/bin/sh\n${script}\n`);
  for (const folder of ['dev', 'etc/chrony', 'tmp', 'usr/local/bin'])
    await mkdir(join(root, folder), { recursive: true });
  await writeWithFolders(join(root, 'etc/passwd'), 'root:x:0:0::/:\n');
  await writeWithFolders(join(root, 'etc/group'), 'root:x:0:\n');
  return {
    name: root,
    async run(script, { deadlineSeconds }) {
      const { all: tail, exitCode: code = 1 } = await execa('chroot', [root, 'sh', '-c', script], {
        env: { PATH: '/bin:/usr/sbin' },
        extendEnv: false,
        timeout: deadlineSeconds * 1000,
        stdin: 'ignore',
        all: true,
        reject: false,
      });
      return { tail, ended: { kind: 'exited', code } };
    },
    async place(files) {
      for (const { path, content } of files) await writeWithFolders(join(root, path), content);
    },
  };
}

async function copyHostPrograms(root: string): Promise<void> {
  const copy = (from: string, to: string): Promise<void> => cp(from, join(root, to), { dereference: true });
  for (const name of hostPrograms) await copy(`/usr/bin/${name}`, `bin/${name}`);
  const { stdout } = await execa({ cwd: '/usr/bin' })`ldd ${hostPrograms}`;
  for (const library of new Set(stdout.match(/\/\S+(?= \(0x)/g))) await copy(library, library);
}
