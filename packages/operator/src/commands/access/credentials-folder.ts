import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { ignoreFolder } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { type AccessIssued, CommandFailed } from '@moult/service';
import { keepOutOfGit } from '../../rollout/local-files.js';

/** Returns `name`, or else the first of `name.2`, `name.3` and so on that does not exist, so that `access issue` can be repeated. */
export function findFreeFolder(name: string): string {
  let folder = name;
  for (let count = 2; existsSync(folder); count += 1) folder = `${name}.${String(count)}`;
  return folder;
}

/**
 * Issues credentials into a new folder. The folder is created first, because the credentials exist nowhere else and would be lost if that
 * failed.
 */
export async function issueIntoNewFolder(
  folder: string,
  give: () => Promise<AccessIssued>,
  say: (line: string) => void,
): Promise<void> {
  try {
    await mkdir(folder, { mode: 0o700 });
  } catch (error) {
    const isThere = error instanceof Error && 'code' in error && error.code === 'EEXIST';
    const why = isThere ? 'it already exists' : errorMessage(error);
    throw CommandFailed.ofInput(
      `--out: the files need a new folder, and ${folder} cannot be created: ${why}.`,
    );
  }
  try {
    ignoreFolder(folder);
    const { files, addresses } = await give();
    for (const [name, text] of Object.entries(files)) {
      await writeFile(join(folder, name), text, { mode: 0o600, flag: 'wx' });
    }
    say(`files: ${Object.keys(files).join(', ')} in ${resolve(folder)}`);
    say(`addresses: ${addresses.join(',')}`);
    // Git may still track the files of a deleted folder with this name.
    await keepOutOfGit(say, folder);
  } catch (error) {
    await rm(folder, { recursive: true, force: true });
    throw error;
  }
}
