import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { ignoreFolder } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { shellWord } from '../messages/shell-word.js';
import { listFolder } from './local-snapshots.js';

type Say = (line: string) => void;

/** Git only reads its index, which takes under a second even in a very large repository (ms). */
const gitDeadlineMs = 10_000;

/** Terraform's working folder alone can have hundreds of files. */
const maxNamedFiles = 20;

/** The files that `access issue` writes for the built-in and described services. */
const secretFiles = ['agent.json', 'credentials', 'key.pem', 'password', 'token', 'uri'];
const otherIssuedFiles = ['.gitignore', 'ca.pem', 'cert.pem', 'user'];

/**
 * Makes a folder of local files ignore itself, as `ignoreFolder` does, and names the files in it that Git tracks already. Never rejects,
 * because a command that only reads must also work in a read-only folder.
 */
export async function keepOutOfGit(say: Say, folder: string, inner?: string): Promise<void> {
  try {
    const ignored = ignoreFolder(folder, inner);
    if (ignored === null) say(`warning: ${inner ?? folder} may hold secrets: make sure that Git ignores it.`);
    else sayTrackedFiles(say, ignored, await listTrackedFiles(ignored));
  } catch (error) {
    if (existsSync(folder))
      say(`warning: Git may track the secrets in ${folder}, which cannot be checked: ${errorMessage(error)}`);
  }
}

/** Lists the folders in `parent` that have this prefix, as `access issue` names them by default, and hold nothing but issued files. */
export async function listCredentialFolders(parent: string, prefix: string): Promise<readonly string[]> {
  // A folder that this user cannot read is also closed to the user's Git.
  const list = (folder: string): Promise<readonly string[]> => listFolder(folder).catch(() => []);
  const folders: string[] = [];
  for (const name of (await list(parent)).filter((one) => one.startsWith(prefix))) {
    const files = (await list(join(parent, name))).filter((one) => !otherIssuedFiles.includes(one));
    if (files.length > 0 && files.every((one) => secretFiles.includes(one))) folders.push(join(parent, name));
  }
  return folders;
}

function sayTrackedFiles(say: Say, folder: string, files: readonly string[]): void {
  if (files.length === 0) return;
  const more = files.length > maxNamedFiles ? `, and ${String(files.length - maxNamedFiles)} more` : '';
  const named = files.slice(0, maxNamedFiles).join(', ');
  say(`warning: Git tracks files in ${folder} that may hold secrets: ${named}${more}`);
  say(
    `They stay in Git's history, so replace their secrets. To stop tracking them: git -C ${shellWord(resolve(folder))} rm -r --cached .`,
  );
}

/** The tracked files below a folder, relative to it. Empty outside a repository, and without Git. */
async function listTrackedFiles(folder: string): Promise<readonly string[]> {
  const isContent = (name: string): boolean => name !== '' && name !== '.gitignore';
  if (!isInRepository(resolve(folder)) || !(await listFolder(folder)).some(isContent)) return [];
  try {
    const options = { cwd: folder, timeout: gitDeadlineMs, maxBuffer: 16 * 1024 * 1024 };
    const { stdout } = await promisify(execFile)('git', ['ls-files', '-z'], options);
    return stdout.split('\0').filter(isContent);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return [];
    throw error;
  }
}

function isInRepository(folder: string): boolean {
  return existsSync(join(folder, '.git')) || (dirname(folder) !== folder && isInRepository(dirname(folder)));
}
