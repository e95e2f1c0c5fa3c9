import { carryLimits, type ServerFacts } from '@moult/aws/internal';
import { type Finding, limitTo } from './finding.js';

/** Files that a node would miss on a new root volume. */
export interface NodeFiles extends Pick<ServerFacts, 'carriable' | 'changed' | 'needed' | 'own'> {
  readonly node: string;
}

/** The command-line options that say which files the new image has, and which to carry over. */
export interface FileOptions {
  /**
   * The files that the operator confirms are in the new image: `given` for all that members need, `programs` for only their programs and
   * units.
   */
  readonly files: 'given' | 'programs' | 'unknown';
  /** Further paths to carry over, absolute and normalized. */
  readonly carry?: readonly string[];
}

/** Maximum number of files to list. Those that the service needs come first. */
const most = 40;

/** Files that every machine generates or maintains itself. */
const systemFiles = [
  /^\/etc\/(hosts|machine-id|mtab|resolv\.conf|ld\.so\.cache|localtime|timezone|adjtime|\.updated|\.pwd\.lock)$/,
  /^\/etc\/(passwd|group|shadow|gshadow|subuid|subgid)-$/,
  /^\/etc\/(ssh\/ssh_host_|ssl\/certs\/(ca-certificates\.crt|ca-bundle\.|java\/|[\da-f]{8}\.\d+$)|pki\/ca-trust\/|udev\/hwdb|apparmor\.d\/cache|cloud\/|mailcap|fonts\/|ca-certificates\.conf)/,
  /^\/(root|home\/[^/]+)\/\.(bash_history|viminfo|lesshst|wget-hsts|sudo_as_admin_successful|local\/|ssh\/known_hosts)/,
  /^\/var\/lib\/(AccountsService|NetworkManager|PackageKit|amazon|aptitude|chrony|command-not-found|dbus|dhcp\w*|fwupd|initramfs-tools|local-cloud|logrotate|man-db|misc|mlocate|ntp\w*|os-prober|pam|plocate|polkit-1|private|python|selinux|sgml-base|shells\.state|sss|sudo|systemd|ubuntu-\w+|ucf|unattended-upgrades|update-\w+|urandom|usbutils|vim|xml-core|yum)(\/|$)/,
];

/** Paths that are never copied to a new root volume, because it must keep its own accounts, mounts and machine identity. */
const neverCarried =
  /^\/etc(\/(passwd|group|g?shadow|fstab|machine-id|ssh(\/ssh_host_.*)?|cloud(\/.*)?))?$|^\/var(\/lib(\/(cloud|moult)(\/.*)?)?)?$/;

const isSystemFile = (file: string): boolean => systemFiles.some((pattern) => pattern.test(file));

/** The files without which the member does not start. `own` has `/etc/hosts` only if that names other machines. */
function listRequired({ own, needed }: Pick<NodeFiles, 'needed' | 'own'>): readonly string[] {
  return [...own, ...needed.filter((file) => !isSystemFile(file))];
}

/** The paths to copy to each new root volume: the files that the member needs, unless the new image has them, and those of `--carry`. Pure. */
export function carriedFiles(
  { own, needed, carriable = {} }: Omit<NodeFiles, 'node'>,
  { files, carry = [] }: FileOptions,
): readonly string[] {
  const proposed = files === 'given' ? [] : listRequired({ own, needed });
  const all = [...new Set([...proposed, ...carry])];
  return all.filter((file) => carriable[file] === 'yes' && !neverCarried.test(file)).toSorted();
}

/**
 * Lists the files that are carried over, and those that changed after the first boot and would be missing on a new root volume. Refuses if a member
 * needs one of the latter to start, unless the operator confirms that the image has it. Pure.
 */
export function judgeLostFiles(nodes: readonly NodeFiles[], options: FileOptions): readonly Finding[] {
  const lost = (node: NodeFiles, files: readonly string[]): readonly string[] => {
    const paths = carriedFiles(node, options);
    return files.filter((file) => !paths.some((path) => `${file}/`.startsWith(`${path}/`)));
  };
  const carried = nodesByFile(nodes, (node) => carriedFiles(node, options));
  const needed = nodesByFile(nodes, (node) => lost(node, listRequired(node)));
  const others = nodesByFile(nodes, (node) =>
    lost(node, node.changed).filter((file) => !isSystemFile(file) && !needed.has(file)),
  );
  const isConfirmed = (node: NodeFiles): boolean =>
    options.files === 'given' ||
    lost(node, listRequired(node)).every(
      (file) => options.files === 'programs' && node.carriable?.[file] === 'program',
    );
  const advice = 'Put them into the new image, or create them in user data.';
  const flags =
    'If the image has them, confirm it with --yes-missing-programs (programs and units) or --yes-missing-files (all files; only those of --carry are then carried over).';
  const isRefused = !nodes.every(isConfirmed);
  const member: Finding = {
    ...(isRefused ? { kind: 'refused', reason: 'files-missing' } : { kind: 'warning' }),
    says: 'members need these files to start, and a new root volume does not have them:',
    next: [...listed(needed, nodes.length, most), advice, ...(isRefused ? [flags] : [])].join('\n'),
  };
  const further: Finding = {
    kind: 'warning',
    says: 'changed since the first boot, and missing on a new root volume:',
    next: [
      ...listed(others, nodes.length, Math.max(0, most - needed.size)),
      `${advice} Add --carry PATH for those that belong to a node, and ignore those that it does not need.`,
    ].join('\n'),
  };
  const proposal: Finding = {
    kind: 'fact',
    says: 'these files are carried over to each new root volume:',
    // The list of files to copy is never truncated, because the operator has to confirm it.
    next: listed(carried, nodes.length, Infinity).join('\n'),
  };
  return [
    ...(options.carry ?? []).flatMap((path) => judgeRequest(nodes, path)),
    ...limitTo('upgrade', [
      ...(needed.size === 0 ? [] : [member]),
      ...(others.size === 0 ? [] : [further]),
      ...(carried.size === 0 ? [] : [proposal]),
    ]),
  ];
}

const carryProblems = {
  missing: 'no node has it',
  program: 'programs and units come from the image',
  elsewhere: 'it is not on the root volume',
  large: `a node carries at most ${String(carryLimits.files)} files and ${String(carryLimits.mebibytes)} MiB`,
  system: 'each root volume must have its own version of this file',
} as const;

/** Refuses a `--carry` path that cannot be copied. The path may be missing on some nodes, like a certificate that is named after its node. */
function judgeRequest(nodes: readonly NodeFiles[], path: string): readonly Finding[] {
  const verdicts = nodes
    .map(({ carriable }) => carriable?.[path] ?? 'missing')
    .filter((one) => one !== 'missing');
  const found = verdicts.length === 0 ? 'missing' : verdicts.find((one) => one !== 'yes');
  const verdict = neverCarried.test(path) ? 'system' : found;
  if (verdict === undefined || nodes.length === 0) return [];
  return [
    {
      kind: 'refused',
      reason: 'file-not-carriable',
      says: `${path} cannot be carried over: ${carryProblems[verdict]}.`,
    },
  ];
}

function nodesByFile(
  nodes: readonly NodeFiles[],
  filesOf: (node: NodeFiles) => readonly string[],
): Map<string, readonly string[]> {
  const found = new Map<string, readonly string[]>();
  for (const node of nodes)
    for (const file of new Set(filesOf(node))) found.set(file, [...(found.get(file) ?? []), node.node]);
  return found;
}

function listed(
  files: ReadonlyMap<string, readonly string[]>,
  nodes: number,
  room: number,
): readonly string[] {
  const lines = [...files].map(([file, who]) =>
    who.length === nodes ? file : `${file} (${who.join(', ')})`,
  );
  const more = lines.length - room;
  return [...lines.slice(0, room), ...(more > 0 ? [`and ${String(more)} more`] : [])];
}
