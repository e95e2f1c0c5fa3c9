import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { glob } from 'tinyglobby';

/** The files that git tracks or would track, as paths from `root`. Without git, all files that .gitignore does not name. */
export async function listFiles(root: string): Promise<readonly string[]> {
  const listed = await execa('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    cwd: root,
    reject: false,
  });
  if (listed.failed) return listWithoutGit(root);
  // Git still lists a file whose deletion is not staged.
  return listed.stdout.split('\0').filter((path) => path !== '' && existsSync(join(root, path)));
}

async function listWithoutGit(root: string): Promise<readonly string[]> {
  const ignored = (await readFile(join(root, '.gitignore'), 'utf8')).split('\n').filter(Boolean);
  const ignore = ['.git', ...ignored].flatMap((name) => [`**/${name}`, `**/${name}/**`]);
  return glob('**/*', { cwd: root, dot: true, ignore });
}
