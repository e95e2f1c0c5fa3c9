import type { UserDataHazard } from '@moult/service';
import type { AdoptableService } from '../cluster/services.js';
import type { Finding } from './finding.js';
import { commandLines } from './user-data-commands.js';
import { type GuardedLine, guardedLines } from './user-data-lines.js';

/** The location of a member's data, to detect user data that deletes it. */
export interface DataPlace {
  readonly data: string;
  readonly mountedAt: string;
}

/** A command that would damage a member with existing data. */
interface Harm extends UserDataHazard {
  /** Matches a shell condition, before the command or in an enclosing `if`, that skips the command if the member already has data. */
  readonly guard: RegExp;
}

/**
 * Matches commands that inspect the disk before formatting it. Other checks do not count: a marker file is lost with the old root volume,
 * and a bare `mount` shows nothing because the disk is not mounted yet.
 */
const diskCheck =
  /\b(blkid|lsblk|findfs|file\s+-\w*s\w*|wipefs\s+(-n|--no-act)|dumpe2fs|tune2fs\s+-l|xfs_info|mount\s+[^\s|;&>])/;

/** Matches any condition. For a service's own destructive commands, every check counts, because it may be meant to spare an existing member. */
const anyCheck = /\S/;

const formats = 'formats a disk';

const diskHarms: readonly Harm[] = [
  {
    pattern: /\b(mkfs(\.\w+)?|mke2fs|pvcreate|vgcreate|lvcreate|blkdiscard)["',\s]+\S/,
    says: formats,
    guard: diskCheck,
  },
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

const advice = [
  'User data runs again on a new root volume, with the data disk attached. Change it on one instance at a time:',
  'stop it, aws ec2 modify-instance-attribute --instance-id ID --user-data file://FILE --region REGION, start it, and wait until its member is healthy.',
].join('\n');

/**
 * Finds the damage that user data would do when it runs on a new root volume. `text` comes from `userDataText`. The hazards of all `services` count,
 * because another service may share the machine. Pure.
 */
export function judgeUserData(
  text: string,
  place: DataPlace,
  services: readonly AdoptableService[],
): readonly Finding[] {
  const hazards = services.flatMap(({ adoption }) => adoption.userDataHazards ?? []);
  const harms = [...diskHarms, ...hazards.map((hazard) => ({ ...hazard, guard: anyCheck }))];
  const lines = guardedLines(commandLines(text)).filter((line) => !isAboutPackages(line.text));
  return [
    ...lines.flatMap((line) => harmOf(line, place, harms) ?? []),
    ...diskModules(text),
    ...fetched(text, lines),
  ];
}

function harmOf(line: GuardedLine, place: DataPlace, harms: readonly Harm[]): Finding | null {
  if (/\/dev\/(loop|zram|ram)/.test(line.text)) return null;
  const quoted = `"${withoutSecrets(line.text)}"`;
  for (const { pattern, says, guard } of harms) {
    const found = pattern.exec(line.text);
    if (found === null) continue;
    const before = line.text.slice(0, found.index);
    // Text before the destructive command on its line counts as a safeguard only if it contains `if`, && or ||.
    const checks = [...line.conditions, ...(/\|\||&&|\bif\b/.test(before) ? [before] : [])];
    return checks.some((check) => guard.test(check))
      ? {
          kind: 'warning',
          says: `user data ${says} after a check: ${quoted}.`,
          next: 'It runs again on a new root volume: make sure that the check skips a disk that has data.',
        }
      : {
          kind: 'refused',
          reason: 'user-data-destroys-data',
          says: `user data ${says}: ${quoted}.`,
          next: advice,
        };
  }
  return removes(line.text, place)
    ? {
        kind: 'refused',
        reason: 'user-data-destroys-data',
        says: `user data removes the data: ${quoted}.`,
        next: advice,
      }
    : null;
}

/** Whether the line runs `rm -r` on the data directory, a parent of it, or its contents. */
function removes(line: string, { data, mountedAt }: DataPlace): boolean {
  const [, what] = /\brm\s+(-\w*[rR].*)$/.exec(line) ?? [];
  const paths = what?.match(/\/[^\s"';&|)]*/g) ?? [];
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

/**
 * Checks cloud-init's partition and file system modules. Without `overwrite`, a disk with content is not partitioned. A file system is kept if it has
 * the requested type and label, but `partition: none` skips that check (cloud-init, cloudinit/config/cc_disk_setup.py).
 */
function diskModules(text: string): readonly Finding[] {
  const isOn = (key: string): RegExp => new RegExp(`\\b${key}["']?\\s*:\\s*["']?(true|yes|on)\\b`, 'i');
  const [disks, systems] = ['disk_setup', 'fs_setup'].map((key) => blockOf(text, key));
  const refused = (key: string, why: string): Finding => ({
    kind: 'refused',
    reason: 'user-data-destroys-data',
    says: `user data formats a disk: ${key} has ${why}.`,
    next: advice,
  });
  const found: Finding[] = [];
  if (disks !== undefined && isOn('overwrite').test(disks))
    found.push(refused('disk_setup', 'overwrite: true'));
  else if (disks !== undefined && /\blayout["']?\s*:\s*["']?remove/i.test(disks))
    found.push(refused('disk_setup', 'layout: remove'));
  if (systems === undefined) return found;
  const why = ['overwrite', 'replace_fs'].find((key) => isOn(key).test(systems));
  if (why !== undefined) return [...found, refused('fs_setup', `${why}: true`)];
  if (/\bpartition["']?\s*:\s*["']?none/i.test(systems))
    return [...found, refused('fs_setup', 'partition: none, which formats whatever is there')];
  const says = 'user data has fs_setup, which keeps only a file system of the type and label that it names.';
  return [...found, { kind: 'warning', says, next: 'Compare both with the data volume: blkid DEVICE.' }];
}

/** The block of one cloud-config key, including the key's line; undefined if the key is missing. */
function blockOf(text: string, key: string): string | undefined {
  const lines = text.split('\n');
  const first = lines.findIndex((line) => new RegExp(`^\\s*[{,]?\\s*["']?${key}["']?\\s*:`).test(line));
  if (first < 0) return undefined;
  const rest = lines.slice(first + 1);
  const end = rest.findIndex((line) => /^[^\s#-]/.test(line));
  return [lines[first], ...(end < 0 ? rest : rest.slice(0, end))].join('\n');
}

/** Warns if user data downloads and runs a script, which Moult cannot inspect. */
function fetched(text: string, lines: readonly GuardedLine[]): readonly Finding[] {
  const runs =
    /\b(curl|wget)\b.*\|\s*(sudo\s+)?(\w*sh)\b|\b(ansible-pull|chef-client|chef-solo|puppet\s+agent|salt-call)\b/;
  const line = lines.find((one) => runs.test(one.text))?.text;
  const what = /^#include/m.test(text) ? '#include' : line;
  if (what === undefined) return [];
  return [
    {
      kind: 'warning',
      says: `user data runs a downloaded script: "${withoutSecrets(what)}".`,
      next: 'That runs again on a new root volume: it must neither format the data disk nor form a new cluster.',
    },
  ];
}

/** Shortens a line for display, and redacts likely passwords and tokens. */
function withoutSecrets(line: string): string {
  const hidden = line
    .replaceAll(/((?:password|passwd|token|secret|key|user|encrypt)["']?(?:\s*[=:]\s*|\s+))(?!-)\S+/gi, '$1…')
    .replaceAll(/\/\/[^/\s:@]+:[^/\s@]+@/g, '//…@');
  return hidden.length > 120 ? `${hidden.slice(0, 119)}…` : hidden;
}
