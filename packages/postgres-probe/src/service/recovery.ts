import { quoteForShell } from '@moult/member-probe/internal';
import { asPostgres } from '../client/as-postgres.js';
import type { LogPosition, PositionContext } from '@moult/service';

/**
 * Prints the timeline and the location of the last WAL record. It reads the files, because Patroni does not start PostgreSQL without a
 * quorum of etcd. A standby's control file names a new timeline only after the next restartpoint, so later history files are followed too.
 */
const positionScript = `cd /var/lib/moult/data/postgres
major=$(cat major 2>/dev/null || cat [0-9]*/PG_VERSION)
case $major in [1-9][0-9]) ;; *) echo "$PWD/major must contain only a major version of PostgreSQL" >&2; exit 1 ;; esac
cd "$major"
PATH=/usr/lib/postgresql/$major/bin:$PATH
control=$(pg_controldata .)
field() { echo "$control" | sed -n "s/^Latest checkpoint's $1: *//p"; }
scan() { pg_waldump -p pg_wal -t "$1" -s "$2" 2>/dev/null | tail -n 1 | sed -n "s/.* lsn: \\([0-9A-F/]*\\),.*/$1 \\1/p"; }
scan "$(field TimeLineID)" "$(field 'REDO location')"
for history in pg_wal/*.history; do
  [ -e "$history" ] || continue
  timeline=$((0x$(basename "$history" .history)))
  [ "$timeline" -le "$(field TimeLineID)" ] || scan "$timeline" "$(awk 'NF { at = $2 } END { print at }' "$history")"
done`;

/** Reads a member's timeline and WAL location. */
export async function readPosition({ run }: PositionContext): Promise<LogPosition> {
  const output = await run(`${asPostgres} sh -euc ${quoteForShell(positionScript)}`);
  const [, timeline, high = '', low = ''] = /(\d+) ([\dA-F]+)\/([\dA-F]+)\s*$/.exec(output) ?? [];
  if (timeline === undefined) throw new Error('the WAL has no readable record since the last checkpoint');
  return [Number(timeline), Number.parseInt(high, 16), Number.parseInt(low, 16)];
}
