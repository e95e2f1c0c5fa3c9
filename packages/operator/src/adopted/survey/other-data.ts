import type { ServerFacts } from '@moult/aws';
import type { Finding } from './finding.js';

/**
 * Safety rule: Moult snapshots, moves and mounts one directory's volume per node, so a server with data elsewhere is refused. A file that
 * merely looks like data is a warning, unless the directory is yet to be moved and may thus be only a part of the data. Pure.
 */
export function judgeOtherData({
  data,
  dataOnRoot,
  otherData = [],
  otherOpen = [],
}: ServerFacts): readonly Finding[] {
  const reason = 'data-volume-unsupported';
  if (otherData.length > 0)
    return [
      {
        kind: 'refused',
        reason,
        says: `the server has data outside ${data} and its volume: ${otherData.join(', ')}.`,
        next: 'Put all data directories of a node on one EBS volume.',
      },
    ];
  if (otherOpen.length === 0) return [];
  const says = `the server also writes to ${otherOpen.join(', ')}, which an upgrade does not keep with ${data}.`;
  if (!dataOnRoot) return [{ kind: 'warning', says, next: 'If that is data, move it to the data volume.' }];
  const next =
    'If the data directory is a parent of that one, lengthen server.openFile in the description; * matches any name. Otherwise move all data to an EBS volume yourself.';
  return [{ kind: 'refused', reason, says, next }];
}
