import type { Companion, CompanionFacts, ServerFacts } from '@moult/aws/internal';
import type { Finding } from './finding.js';

/**
 * The adoption record's entries for a server's companions (other services on the node that it depends on). A working directory counts as
 * data only if it is the companion's own, on the data volume. Pure.
 */
export function companionsOf(server: ServerFacts): readonly Companion[] {
  return (server.companions ?? []).map((companion) => {
    const { unit, data } = companion;
    return hasOwnDirectory(companion, server) ? { unit, data, ...recordedUser(companion) } : { unit };
  });
}

/** The record's `user` field. It is left out if the unit names the user. Pure. */
export function recordedUser({ user = '' }: Pick<ServerFacts, 'user'>): Pick<Companion, 'user'> {
  return user === '' ? {} : { user };
}

/**
 * Refuses a companion service's database that is on the root volume, where it would be lost, or overlaps the member's data directory, where
 * its owner would change. Pure.
 */
export function judgeCompanionData(companion: CompanionFacts, server: ServerFacts): readonly Finding[] {
  const { unit, data, kind, logsOnRoot } = companion;
  if (kind === 'directory' || (hasOwnDirectory(companion, server) && !logsOnRoot)) return [];
  const place = server.dataOnRoot ? 'an EBS volume that it shares with the member' : server.mount.at;
  return [
    {
      kind: 'refused',
      reason: 'companion-data-misplaced',
      says: `${unit}.service must have all its data on the node's data volume, outside ${server.data}; it uses ${data}.`,
      next: `On one node at a time: stop it, move its data to a directory of its own on ${place}, change its configuration, and start it.`,
    },
  ];
}

function hasOwnDirectory({ data, volumes, dataOnRoot }: CompanionFacts, server: ServerFacts): boolean {
  const isInside = (inner: string, outer: string): boolean => `${inner}/`.startsWith(`${outer}/`);
  return (
    !dataOnRoot &&
    volumes.join() === server.volumes.join() &&
    isInside(data, server.mount.at) &&
    !isInside(data, server.data) &&
    !isInside(server.data, data)
  );
}
