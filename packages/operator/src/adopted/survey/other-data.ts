import { posix } from 'node:path';
import type { ServerFacts } from '@moult/aws/internal';
import { shellWord } from '../../messages/shell-word.js';
import type { Finding } from './finding.js';

/**
 * Safety rule: Moult snapshots, moves and mounts one directory's volume per node, so a server with data elsewhere is refused. The loss of a
 * file that merely looks like data can be accepted, unless the directory is yet to be moved and may thus be only a part of the data. Pure.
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
  if (!dataOnRoot) return refuseOtherFolders(otherOpen, data);
  const next =
    'If the data directory is a parent of that one, lengthen server.openFile in the description; * matches any name. Otherwise move all data to an EBS volume yourself.';
  return [{ kind: 'refused', reason, says: describeOtherFiles(otherOpen, data), next }];
}

/** One blocker for each folder. The loss is named by the folder, because the names of a server's files may change between two surveys. */
function refuseOtherFolders(files: readonly string[], data: string): readonly Finding[] {
  const folders = new Set(files.map((file) => posix.dirname(file)));
  return [...folders].map((folder) => ({
    kind: 'refused',
    reason: 'state-at-risk',
    loss: folder,
    says: describeOtherFiles(
      files.filter((file) => posix.dirname(file) === folder),
      data,
    ),
    next: `If that is data, move it to the data volume. Otherwise adopt with --accept-loss ${shellWord(folder)}.`,
  }));
}

function describeOtherFiles(files: readonly string[], data: string): string {
  return `the server also writes to ${files.join(', ')}, which an upgrade does not keep with ${data}.`;
}
