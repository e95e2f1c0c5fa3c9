import { done } from '@moult/rolling-upgrade';
import type { Finalization } from '@moult/service';
import { dataDirectories } from '../client/facts.js';
import { oldFile, oldFilesFact, runOnDirectories } from '../driver/files.js';

/**
 * Starts `nodetool upgradesstables` as a unit, which outlives the SSH session, or reports on it. Prints `done` or `running`. After an error,
 * the next call starts it again.
 */
const rewriteScript = String.raw`set -eu
${oldFile}
unit=moult-upgradesstables.service
forget() { systemctl stop $unit 2>/dev/null || :; systemctl reset-failed $unit 2>/dev/null || :; }
fail() { echo "$1" >&2; forget; exit 1; }
state=$(systemctl show -p SubState $unit)
if [ "$state" = SubState=running ]; then echo running; exit 0; fi
old=$(old_file "$@")
if [ -z "$old" ]; then forget; echo done; exit 0; fi
case $state in
  *=failed) fail "nodetool upgradesstables failed: see journalctl -u $unit" ;;
  *=exited) fail "nodetool upgradesstables has left $old: remove its folder if the table no longer exists" ;;
esac
nodetool=$(command -v nodetool) || fail "nodetool is not in the PATH of root: run nodetool upgradesstables yourself"
systemd-run --unit=$unit --remain-after-exit "$nodetool" upgradesstables >&2
echo running`;

/** Rewrites the SSTables of older versions, one node at a time. The members keep serving meanwhile. */
export const finalization: Finalization = {
  // Allow a day for rewriting SSTables. Compaction is limited to 64 MiB/s by default, which is 5 TiB a day.
  deadlineMs: 24 * 3_600_000,
  pending: ({ facts }) => {
    const nodes = facts?.[oldFilesFact];
    if (nodes === undefined) return null;
    return {
      target: '5.0',
      change: `rewrite the SSTables in the format of 4.1 on ${nodes}, with nodetool upgradesstables`,
      consequence: 'That reads and writes all old data, one node at a time, and can take hours.',
    };
  },
  apply: async (connection, _, { notAfter }) => {
    for (const node of connection.nodes) {
      if (connection.now() >= notAfter) return { kind: 'again', because: 'the nodes are slow to respond' };
      const script = { text: rewriteScript, directories: dataDirectories };
      const { code, stdout, stderr } = await runOnDirectories(connection, node, script);
      if (code !== 0) return { kind: 'refused', because: `${node}: ${stderr.trim()}.` };
      if (stdout.trim() !== 'done') return { kind: 'again', because: `${node} is rewriting its SSTables` };
    }
    return done();
  },
};
