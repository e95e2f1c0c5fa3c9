import type { ServerFacts } from '@moult/aws';
import type { Finding } from './finding.js';

/** Files that a node would miss on a new root volume. */
export interface NodeFiles extends Pick<ServerFacts, 'changed' | 'needed' | 'own'> {
  readonly node: string;
}

/** Maximum number of files to list. Those that the service needs come first. */
const most = 40;

/** Files that every machine generates or maintains itself. */
const ofTheSystem = [
  /^\/etc\/(hostname|hosts|machine-id|mtab|resolv\.conf|ld\.so\.cache|localtime|timezone|adjtime|\.updated|\.pwd\.lock)$/,
  /^\/etc\/(passwd|group|shadow|gshadow|subuid|subgid)-$/,
  /^\/etc\/(ssh\/ssh_host_|ssl\/certs\/|pki\/ca-trust\/|udev\/hwdb|apparmor\.d\/cache|cloud\/|mailcap|fonts\/|ca-certificates\.conf)/,
  /^\/(root|home\/[^/]+)\/\.(bash_history|viminfo|lesshst|wget-hsts|sudo_as_admin_successful|local\/|ssh\/known_hosts)/,
  /^\/var\/lib\/(AccountsService|NetworkManager|PackageKit|amazon|aptitude|chrony|command-not-found|dbus|dhcp\w*|fwupd|initramfs-tools|local-cloud|logrotate|man-db|misc|mlocate|ntp\w*|os-prober|pam|plocate|polkit-1|private|python|selinux|sgml-base|shells\.state|sss|sudo|systemd|ubuntu-\w+|ucf|unattended-upgrades|update-\w+|urandom|usbutils|vim|xml-core|yum)(\/|$)/,
];

/**
 * Reports files that changed after the first boot and would be missing on a new root volume, because neither the image nor user data provides them.
 * Refuses if a member needs one to start, unless the operator confirms that the image has it (`given`). Pure.
 */
export function judgeLostFiles(nodes: readonly NodeFiles[], given: 'given' | 'unknown'): readonly Finding[] {
  const needed = whoHas(nodes, (node) => [...node.own, ...node.needed]);
  const others = whoHas(nodes, ({ changed }) => changed.filter((file) => !needed.has(file)));
  const advice = 'Put them into the new image, or let user data make them.';
  const member: Finding = {
    ...(given === 'given' ? { kind: 'warning' } : { kind: 'refused', reason: 'files-missing' }),
    says: 'members need these files to start, and a new root volume does not have them:',
    next: [
      ...listed(needed, nodes.length, most),
      advice,
      ...(given === 'given' ? [] : ['If the image has them, say so with --yes-missing-files.']),
    ].join('\n'),
  };
  const room = Math.max(0, most - needed.size);
  const further: Finding = {
    kind: 'warning',
    says: 'changed since the first boot, and missing on a new root volume:',
    next: [...listed(others, nodes.length, room), `${advice} Ignore those that the node does not need.`].join(
      '\n',
    ),
  };
  return [...(needed.size === 0 ? [] : [member]), ...(others.size === 0 ? [] : [further])];
}

function whoHas(
  nodes: readonly NodeFiles[],
  filesOf: (node: NodeFiles) => readonly string[],
): Map<string, readonly string[]> {
  const found = new Map<string, readonly string[]>();
  for (const node of nodes)
    for (const file of new Set(filesOf(node)))
      if (!ofTheSystem.some((pattern) => pattern.test(file)))
        found.set(file, [...(found.get(file) ?? []), node.node]);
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
