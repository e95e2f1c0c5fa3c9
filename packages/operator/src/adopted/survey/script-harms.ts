import type { UserDataHazard } from '@moult/service';
import { commandLines } from './user-data-commands.js';
import { type GuardedLine, guardedLines } from './user-data-lines.js';

/** The location of a member's data, to detect user data that deletes it. */
export interface DataPlace {
  readonly data: string;
  readonly mountedAt: string;
}

/** A command that would damage a member with existing data. */
export interface Harm extends UserDataHazard {
  /** Matches a shell condition, before the command or in an enclosing `if`, that skips the command if the member already has data. */
  readonly guard: RegExp;
}

/**
 * Matches commands that inspect the disk before formatting it. Other checks do not count: a marker file is lost with the old root volume,
 * and a bare `mount` shows nothing because the disk is not mounted yet.
 */
// oxlint-disable-next-line typescript/no-inferrable-types -- isolatedDeclarations needs the type.
export const diskCheck: RegExp =
  /\b(blkid|lsblk|findfs|file\s+-\w*s\w*|wipefs\s+(-n|--no-act)|dumpe2fs|tune2fs\s+-l|xfs_info|mount\s+[^\s|;&>])/;

/** Matches any condition. For a service's own destructive commands, every check counts, because it may be meant to spare an existing member. */
// oxlint-disable-next-line typescript/no-inferrable-types -- isolatedDeclarations needs the type.
export const anyCheck: RegExp = /\S/;

const formats = 'formats a disk';

export const diskHarms: readonly Harm[] = [
  {
    pattern: /\b(mkfs(\.\w+)?|mke2fs|pvcreate|vgcreate|lvcreate|blkdiscard)["',\s]+\S/,
    says: formats,
    guard: diskCheck,
  },
  // A variable that names the program hides its options.
  { pattern: /\w=["']?[\w/]*\b(mkfs|mke2fs)\b/, says: formats, guard: diskCheck },
  // Matches the settings that wipe a disk in Ignition and Butane configurations: https://coreos.github.io/ignition/configuration-v3_4/
  {
    pattern: /\bwipe_?(filesystem|table)["']?\s*[:=]\s*true/i,
    says: formats,
    guard: diskCheck,
  },
  {
    pattern: /\bwipefs\b.*\s(-\w*[afo]\w*|--all|--force|--offset)\b/,
    says: formats,
    guard: diskCheck,
  },
  { pattern: /\bparted\b.*\b(mklabel|mktable|mkpart|rm)\b/, says: formats, guard: diskCheck },
  {
    pattern: /\b(s?fdisk|sgdisk)\s+(?!.*(-l|-d|-p|--list|--dump|--print|--json)\b).*\S/,
    says: formats,
    guard: diskCheck,
  },
  {
    pattern:
      /\b(mdadm\s.*(--create|-C)|zpool\s+create|cryptsetup\s.*luksFormat|mkswap\s.*\/dev\/|dd\s.*of=\/dev\/)/,
    says: formats,
    guard: diskCheck,
  },
];

/** A command in a script that could damage a member's data. */
export interface FoundHarm {
  /** The damage, to complete a sentence whose subject is the script. */
  readonly says: string;
  /** The line, without likely secrets. */
  readonly quoted: string;
  /** The conditions under which it runs. */
  readonly checks: readonly string[];
  /** `guarded`: one of these spares existing data. `declines`: the command itself fails on a disk that has a file system. */
  readonly kind: 'declines' | 'destroys' | 'guarded' | 'removes';
}

/** The commands of a script or a cloud-config, without those that only name a program. Pure. */
export function readCommands(text: string): readonly GuardedLine[] {
  return guardedLines(commandLines(text)).filter((line) => !isAboutPackages(line.text));
}

/** Finds the damage that one line could do. Pure. */
export function findHarm(line: GuardedLine, place: DataPlace, harms: readonly Harm[]): FoundHarm | null {
  if (/\/dev\/(loop|zram|ram)/.test(line.text)) return null;
  const quoted = `"${withoutSecrets(line.text)}"`;
  const listChecks = (index: number): readonly string[] => {
    const before = line.text.slice(0, index);
    // Text before the destructive command on its line counts as a safeguard only if it contains `if`, && or ||.
    return [...line.conditions, ...(/\|\||&&|\bif\b/.test(before) ? [before] : [])];
  };
  // The commands that decline are hidden, so that another one on the same line is still found.
  const forced = line.text.replaceAll(declining, (command) =>
    isForced(command) ? command : ' '.repeat(command.length),
  );
  for (const { pattern, says, guard } of harms) {
    const found = pattern.exec(forced);
    if (found === null) continue;
    const checks = listChecks(found.index);
    return { says, quoted, checks, kind: checks.some((check) => guard.test(check)) ? 'guarded' : 'destroys' };
  }
  if (removes(line.text, place))
    return {
      says: 'removes the data',
      quoted,
      checks: listChecks(line.text.search(/\brm\s/)),
      kind: 'removes',
    };
  return forced === line.text ? null : { says: formats, quoted, checks: [], kind: 'declines' };
}

/** Matches the commands that fail on a disk with a file system unless they are forced, with any input that is piped to them. */
const declining =
  /(?:\|\s*(?:sudo\s+)?)?\b(?:mkfs(?:\.|\s+-t\s*)(?:xfs|btrfs)|pvcreate|vgcreate)["',\s](?:>&|[^;&|])*/g;

/** Matches a device as the last argument: its path, or a variable whose name says so. */
const lastDevice =
  /[\s"',](\/dev\/[\w/.${}-]+|\$\{?\w*(dev|disk|drive|part|vol)\w*\}?)["'\]\s]*(\d?>\s*\S*\s*)*$/i;

/** Safety rule: a command counts as forced unless all its options are visible. Its input may also answer a question. */
function isForced(command: string): boolean {
  const rest = command.replace(lastDevice, '').replace(/-t\s*(xfs|btrfs)/, '');
  const hasFlag = /[\s"',](-[a-zA-Z]*[fy][a-zA-Z]*|--force|--yes)\b/.test(rest);
  return !lastDevice.test(command) || hasFlag || /[|<$`]/.test(rest);
}

/** Whether the line runs `rm -r` on the data directory, a parent of it, or its contents. */
function removes(line: string, { data, mountedAt }: DataPlace): boolean {
  const [, what] = /\brm\s+(-\w*[rR].*)$/.exec(line) ?? [];
  const paths = what?.replaceAll(/["']/g, '').match(/(?<=\s)\/[^\s;&|)]*/g) ?? [];
  return paths
    .map((path) => path.replace(/\/?(\*|\{.*)?$/, ''))
    .some((path) => [data, mountedAt].some((own) => within(own, path) || within(path, own)));
}

function within(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`);
}

/** Whether a line only installs or looks up a tool (`apt-get`, `command -v`), and so names it without running it. */
function isAboutPackages(line: string): boolean {
  return /^["']?packages["']?\s*:|^(- )?(sudo\s+)?(\w+=\S+\s+)*(apt|apt-get|yum|dnf|apk|zypper|command -v|which)\b[^;&|]*$/.test(
    line,
  );
}

/** The block of one cloud-config key, including the key's line; undefined if the key is missing. */
export function blockOf(text: string, key: string): string | undefined {
  const lines = text.split('\n');
  const first = lines.findIndex((line) => new RegExp(`^\\s*[{,]?\\s*["']?${key}["']?\\s*:`).test(line));
  if (first < 0) return undefined;
  const rest = lines.slice(first + 1);
  const end = rest.findIndex((line) => /^[^\s#-]/.test(line));
  return [lines[first], ...(end < 0 ? rest : rest.slice(0, end))].join('\n');
}

/** Shortens a line for display, and redacts likely passwords and tokens. */
export function withoutSecrets(line: string): string {
  const hidden = line
    .replaceAll(/((?:password|passwd|token|secret|key|user|encrypt)["']?(?:\s*[=:]\s*|\s+))(?!-)\S+/gi, '$1…')
    .replaceAll(/\/\/[^/\s:@]+:[^/\s@]+@/g, '//…@');
  return hidden.length > 120 ? `${hidden.slice(0, 119)}…` : hidden;
}
