import type { LogPosition, PositionContext } from '@moult/service';
import { z } from 'zod';

/**
 * Prints the index of the last applied entry, from the metrics, because a member that has restarted without a quorum serves nothing else. It
 * fails until such a member has replayed its log up to the commit index that it logged at its start, and has had a second to write the
 * result to its database file.
 */
const positionScript = `metric() { curl -sSf -m 10 http://127.0.0.1:2381/metrics | awk -v name="etcd_server_$1" '$1 == name { printf "%.0f", $2 }'; }
applied=$(metric proposals_applied_total)
if [ "$(metric has_leader)" != 1 ]; then
  committed=$(journalctl -q -o cat "_SYSTEMD_INVOCATION_ID=$(systemctl show -p InvocationID --value etcd.service)" | sed -n 's/.*"commit-index":\\([0-9]*\\).*/\\1/p' | head -n 1)
  sleep 1
  [ "\${applied:-0}" -ge "\${committed:-1}" ] && [ "$applied" = "$(metric proposals_applied_total)" ] || { echo 'etcd has not replayed its log yet' >&2; exit 1; }
fi
echo "$applied"`;

/** Reads a member's applied index. The term is not needed, because only committed entries are applied. */
export async function readPosition({ run }: PositionContext): Promise<LogPosition> {
  return [
    z.coerce
      .number()
      .int()
      .positive()
      .parse(await run(positionScript)),
  ];
}
