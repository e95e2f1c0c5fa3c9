import { chown, lstat, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';

const user = 54_321;

test.each([
  ['exits', '', 0],
  ['is killed', 'process.kill(process.pid, "SIGKILL")', undefined],
])('when a command under sudo %s, the user owns its files, and root keeps its own', async (_, end, code) => {
  const cwd = await mkdtemp(join(tmpdir(), 'moult-return-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  for (const folder of ['home/.moult/old', 'home/clone/data', 'home/root-clone', 'system'])
    await mkdir(join(cwd, folder), { recursive: true });
  for (const folder of ['home', 'home/clone']) await chown(join(cwd, folder), user, user);
  await writeFile(join(cwd, 'home/unrelated'), '');
  for (const link of ['home/.moult/link', 'home/.aws']) await symlink(join(cwd, 'system'), join(cwd, link));
  const written = ['home/.moult/logs', 'home/clone/dist', 'home/.cache/moult/providers'];
  const script = `import { mkdirSync } from 'node:fs';
    import { returnFilesOnExit } from '${new URL('return-files.ts', import.meta.url).href}';
    mkdirSync('home/.cache/moult/compiled', { recursive: true });
    returnFilesOnExit({ isRoot: true, env: process.env }, ['home/.moult', 'home/clone', 'home/root-clone', 'system', 'system/.moult']);
    for (const path of [...${JSON.stringify(written)}, 'system/.moult', 'home/root-clone/dist']) mkdirSync(path, { recursive: true });
    ${end}`;
  const node = ['--conditions=@moult/source', '--import', import.meta.resolve('tsx'), '--input-type=module'];
  const env = { SUDO_UID: String(user), SUDO_GID: String(user), HOME: join(cwd, 'home'), XDG_CACHE_HOME: '' };
  const ended = await execa(process.execPath, [...node, '--eval', script], { cwd, env, reject: false });
  expect(ended.exitCode, ended.stderr).toBe(code);

  const readOwners = (paths: string[]) =>
    Promise.all(paths.map(async (path) => (await lstat(join(cwd, path))).uid));
  const returned = [...written, 'home/.cache', 'home/.moult/old'];
  if (code === undefined) await expect.poll(() => readOwners(returned)).not.toContain(0);
  expect(await readOwners(returned)).toEqual(returned.map(() => user));
  const kept = ['system', 'system/.moult', 'home/unrelated', 'home/clone/data', 'home/root-clone'];
  expect(await readOwners(kept)).toEqual(kept.map(() => 0));
});
