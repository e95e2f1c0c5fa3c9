import { userInfo } from 'node:os';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { glob } from 'tinyglobby';
import { readTextFile } from './read-text-file.js';

/** The user's SSH key locations: `IdentityFile` and `IdentityAgent` of all hosts. */
export interface SshKeyPaths {
  readonly files: readonly string[];
  /** The socket paths of SSH agents. */
  readonly agents: readonly string[];
}

/** Size limit of a configuration file (MiB); enough for tens of thousands of hosts. */
const longestConfig = 16;

/** OpenSSH's limit on nested includes. */
const deepest = 16;

/** OpenSSH's default identity files (ssh_config(5)). */
const usual = ['id_ed25519', 'id_ecdsa', 'id_rsa'];

/**
 * Reads `~/.ssh/config` and its includes; unreadable files count as empty. Host patterns are ignored, because only the key that matches the
 * EC2 key pair is offered. `User` and `Port` are ignored, because the image determines them.
 */
export async function readSshKeyPaths(home: string): Promise<SshKeyPaths> {
  const folder = join(home, '.ssh');
  const settings = await readSettings(join(folder, 'config'), { home, folder, depth: 0 });
  const of = (keyword: string): readonly string[] => [
    ...new Set(settings.flatMap(([name, value]) => (name === keyword ? pathOf(value, home) : []))),
  ];
  return {
    files: [...new Set([...of('identityfile'), ...usual.map((name) => join(folder, name))])],
    agents: of('identityagent'),
  };
}

/** Expands `~`, `%d` and `%u` in an SSH configuration value. Returns an empty list if the value is not a path or depends on the host. */
function pathOf(value: string, home: string): readonly string[] {
  // `none`, `SSH_AUTH_SOCK` and `$VARIABLE` are not paths.
  const path = value
    .replace(/^~(?=\/|$)/, home)
    .replaceAll('%d', home)
    .replaceAll('%u', userInfo().username);
  return isAbsolute(path) && !path.includes('%') ? [path] : [];
}

type Setting = readonly [keyword: string, value: string];

async function readSettings(
  file: string,
  at: { readonly home: string; readonly folder: string; readonly depth: number },
): Promise<readonly Setting[]> {
  const text = await readTextFile(file, longestConfig).catch(() => '');
  const found = text.split(/\r?\n/).flatMap((line) => settingOf(line));
  const all = found.map(async ([keyword, value]): Promise<readonly Setting[]> => {
    if (keyword !== 'include') return [[keyword, value]];
    if (at.depth >= deepest) return [];
    const files = (await Promise.all(words(value).map((one) => expandInclude(one, at)))).flat();
    const inner = files.map((one) =>
      readSettings(one, { home: at.home, folder: at.folder, depth: at.depth + 1 }),
    );
    return (await Promise.all(inner)).flat();
  });
  return (await Promise.all(all)).flat();
}

/** Parses one line of an SSH configuration: `Keyword value` or `Keyword=value`, with or without quotes around the value. */
function settingOf(line: string): readonly Setting[] {
  const [, keyword = '', value = ''] = /^\s*([A-Za-z]+)(?:\s*=\s*|\s+)(.*?)\s*$/.exec(line) ?? [];
  if (value === '') return [];
  const name = keyword.toLowerCase();
  return [[name, name === 'include' ? value : (words(value)[0] ?? '')]];
}

function words(value: string): readonly string[] {
  return [...value.matchAll(/"([^"]*)"|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain ?? '');
}

/** Expands an `Include` pattern. Relative paths start at `~/.ssh`; the last segment may contain wildcards. */
async function expandInclude(
  pattern: string,
  { home, folder }: { readonly home: string; readonly folder: string },
): Promise<readonly string[]> {
  const [path = join(folder, pattern)] = pathOf(pattern, home);
  return (
    await glob(basename(path), { cwd: dirname(path), absolute: true, dot: true, expandDirectories: false })
  ).toSorted();
}
