import { quoteForShell, runOnNode } from '@moult/member-probe/internal';
import type { ClusterConnection, DataDigests } from '@moult/service';
import { asCassandra, volumePath } from './scripts.js';

const storage = `${volumePath}/cassandra`;

/** The file that lists the SSTables whose digest has failed. A rebuild and a restore delete it with the data. */
const findings = `${storage}/damaged-sstables`;

/**
 * A script that prints the SSTables below `$1` whose content differs from their digest. gzip's trailer has the same CRC-32. Safety rule: a
 * file that cannot be read fails the script and does not count as damaged, unless a compaction has deleted it.
 */
const digestScript = String.raw`set -euo pipefail
find "$1" -ignore_readdir_race -mindepth 3 -maxdepth 4 \( -name snapshots -o -name backups \) -prune -o -name '*-Digest.crc32' -print | while read -r digest; do
  file=$(echo "$digest" | sed 's/Digest.crc32$/Data.db/')
  if expected=$(cat "$digest") && found=$(dd if="$file" bs=4M iflag=direct status=none | gzip -1 | tail -c 8 | od -An -tu4 -N4); then
    [ "$found" -eq "$expected" ] 2>/dev/null || [ -z "$expected" ] || echo "$file"
  else
    [ ! -e "$file" ] || [ ! -e "$digest" ] || exit 1
  fi
done`;

/** A filter that turns the paths of SSTables into the distinct names of their tables. An index has a folder below its table's. */
const nameTables = String.raw`sed 's|/\.[^/]*/\([^/]*\)$|/\1|' | awk -F / '{ sub(/-.*/, "", $(NF - 1)); print $(NF - 2) "." $(NF - 1) }' | sort -u`;

/** Safety rule: the check ends with the service, because its open files would keep a run from unmounting the volume. */
const checkScript = `output=$(systemd-run -q --pipe --wait --collect -p BindsTo=cassandra.service -p After=cassandra.service -p User=cassandra \\
  -p Nice=19 -p IOSchedulingClass=idle bash -s ${storage}/data <<'SCRIPT'
${digestScript}
echo complete
SCRIPT
)
[ "$(echo "$output" | tail -n 1)" = complete ] || { echo 'Cassandra stopped during the check' >&2; exit 1; }
echo "$output" | sed '$d' | ${asCassandra} tee ${findings} | ${nameTables}`;

/**
 * Safety rule: a finding counts only while its file exists, and a log line only if the running process has written it. That exception names
 * a failed checksum, and never an I/O error.
 */
const readScript = String.raw`{
  ${asCassandra} cat ${findings} 2>/dev/null || :
  echo
  journalctl -q -o cat -n 20000 "_SYSTEMD_INVOCATION_ID=$(systemctl show --value -p InvocationID cassandra.service)" |
    sed -n 's|^.*CorruptBlockException: (\(${storage}/data/[^ )]*-Data\.db\)): corruption detected.*|\1|p'
} | sort -u | ${asCassandra} sh -c 'while read -r file; do [ ! -f "$file" ] || echo "$file"; done' | ${nameTables}`;

function splitLines(output: string): readonly string[] {
  return output.split('\n').filter(Boolean);
}

/** The tables of a running member that a read or a backup has found damaged. Changes nothing. */
export async function readDamagedTables(
  connection: ClusterConnection,
  node: string,
): Promise<readonly string[]> {
  return splitLines(await runOnNode(connection, node, readScript, 20_000));
}

/** A script that empties these tables in a data directory, so that a data repair copies them whole. Pure. */
export function buildDropScript(directory: string, tables: readonly string[]): string {
  // The tables of the schema refer to each other, so a node fetches all of them from its peers.
  const folders = tables.map((table) =>
    table.startsWith('system_schema.') ? 'system_schema/' : `${table.replace('.', '/')}-`,
  );
  return folders
    .map((folder) => `${asCassandra} sh -euc 'rm -rf "$1"*' sh "${directory}/"${quoteForShell(folder)}`)
    .join('\n');
}

/** Compares SSTables with the digests that Cassandra wrote beside them. */
export const digests: DataDigests = {
  checkMember: async (connection, node, deadlineMs) =>
    splitLines(await runOnNode(connection, node, checkScript, deadlineMs)),
  buildSourceScript: (source) =>
    `files=$(bash -c ${quoteForShell(digestScript)} bash ${source}/cassandra/data)\nprintf '%s' "$files" | ${nameTables}`,
};
