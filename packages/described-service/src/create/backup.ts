import { runOnNode } from '@moult/member-probe/internal';
import type { BackupSupport } from '@moult/service';
import type { Creation } from '../format/creation.js';
import { markers } from './node-files.js';
import { toStoredName } from './secret-names.js';

/** The limit for writing a volume's dirty pages before its snapshot (ms). */
const flushMs = 600_000;

/**
 * Builds the capability `backup` for a service whose leader has all data on its volume. Every member starts from a copy of that volume, as
 * after a power failure. `openFile` is the pattern of a file that a member with data has; the schema allows no shell syntax in it but `*`.
 */
export function buildBackup(service: string, { backup, login }: Creation, openFile: string): BackupSupport {
  const kept = (backup?.secrets ?? []).map(toStoredName);
  return {
    method: 'volume',
    flush: async (connection, node) => {
      await runOnNode(connection, node, 'sync -f /var/lib/moult/data', flushMs);
    },
    verify: (source) => `set -- ${source}/${service}/${openFile === '.' ? '*' : openFile}
[ -e "$1" ] || { echo 'the snapshot has no file that matches server.openFile' >&2; exit 1; }`,
    requiresLogin: () => Promise.resolve(login !== undefined),
    secrets: ({ secrets }) => (kept.length === 0 ? Promise.resolve(new Map()) : secrets.read(kept)),
    restoreSecrets: async ({ secrets, saved }) => {
      for (const [name, value] of saved) await secrets.replace(name, value);
    },
    loader: {
      kind: 'offline',
      directory: service,
      selectData: ({ source }) => `${source}/${service}`,
      script: ({ volume }) => `chown -R ${service}: ${volume}/${service}.restored
: >${volume}/${markers.founded}
rm -f ${[markers.prepared, markers.rejoin, markers.pending].map((name) => `${volume}/${name}`).join(' ')}
mv -T ${volume}/${service}.restored ${volume}/${service}`,
    },
    // The members have read their secrets at their start, so nothing is left to repair.
    repairLogins: () => Promise.resolve(),
    ...(login !== undefined && {
      afterRestore: 'If the cluster was created anew, give the applications its login with access issue.',
    }),
  };
}
