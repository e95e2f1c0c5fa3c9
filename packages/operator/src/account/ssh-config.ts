import { readdir } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { readSaved } from '../program/read-saved.js';

/** Where somebody's SSH keys are, by their own configuration: `IdentityFile` and `IdentityAgent` of all hosts. */
export interface SshKeyPaths {
  readonly files: readonly string[];
  /** Sockets. */
  readonly agents: readonly string[];
}

/** A configuration that names ten thousands of hosts is shorter (MiB). */
const longestConfig = 16;

/** OpenSSH's own limit for files that include each other. */
const deepest = 16;

/** What OpenSSH looks for where no `IdentityFile` is set (ssh_config(5)). */
const usual = ['id_ed25519', 'id_ecdsa', 'id_rsa'];

/**
 * Reads `~/.ssh/config` and what it includes. For which host a key is meant does not matter: only the key that EC2 names is ever
 * offered. `User` and `Port` are not taken over, because the image says them. A file that cannot be read has no keys.
 */
export async function sshKeyPaths(home: string): Promise<SshKeyPaths> {
  const folder = join(home, '.ssh');
  const settings = await settingsIn(join(folder, 'config'), { home, folder, depth: 0 });
  const of = (keyword: string): readonly string[] => [
    ...new Set(settings.flatMap(([name, value]) => (name === keyword ? pathOf(value, home) : []))),
  ];
  return {
    files: [...new Set([...of('identityfile'), ...usual.map((name) => join(folder, name))])],
    agents: of('identityagent'),
  };
}

/** `~/x` and `%d/x` as a path; nothing for a value that is none, or that depends on the host. */
function pathOf(value: string, home: string): readonly string[] {
  // `none`, `SSH_AUTH_SOCK` and `$VARIABLE` are no paths.
  const path = value
    .replace(/^~(?=\/|$)/, home)
    .replaceAll('%d', home)
    .replaceAll('%u', userInfo().username);
  return isAbsolute(path) && !path.includes('%') ? [path] : [];
}

type Setting = readonly [keyword: string, value: string];

async function settingsIn(
  file: string,
  at: { readonly home: string; readonly folder: string; readonly depth: number },
): Promise<readonly Setting[]> {
  const text = await readSaved(file, longestConfig).catch(() => '');
  const found = text.split(/\r?\n/).flatMap((line) => settingOf(line));
  const all = found.map(async ([keyword, value]): Promise<readonly Setting[]> => {
    if (keyword !== 'include') return [[keyword, value]];
    if (at.depth >= deepest) return [];
    const files = (await Promise.all(words(value).map((one) => includedBy(one, at)))).flat();
    const inner = files.map((one) =>
      settingsIn(one, { home: at.home, folder: at.folder, depth: at.depth + 1 }),
    );
    return (await Promise.all(inner)).flat();
  });
  return (await Promise.all(all)).flat();
}

/** `Keyword value` or `Keyword=value`, the value quoted or not. */
function settingOf(line: string): readonly Setting[] {
  const [, keyword = '', value = ''] = /^\s*([A-Za-z]+)(?:\s*=\s*|\s+)(.*?)\s*$/.exec(line) ?? [];
  if (value === '') return [];
  const name = keyword.toLowerCase();
  return [[name, name === 'include' ? value : (words(value)[0] ?? '')]];
}

function words(value: string): readonly string[] {
  return [...value.matchAll(/"([^"]*)"|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain ?? '');
}

/** The files that an `Include` means: beside the configuration unless absolute, with `*` and `?` in the last part. */
async function includedBy(
  pattern: string,
  { home, folder }: { readonly home: string; readonly folder: string },
): Promise<readonly string[]> {
  const [path = join(folder, pattern)] = pathOf(pattern, home);
  const name = basename(path);
  if (!/[*?]/.test(name)) return [path];
  const source = name
    .replaceAll(/[.+^${}()|[\]\\]/g, String.raw`\$&`)
    .replaceAll('*', '.*')
    .replaceAll('?', '.');
  const names = await readdir(dirname(path)).catch(() => []);
  return names.filter((one) => new RegExp(`^${source}$`).test(one)).map((one) => join(dirname(path), one));
}
