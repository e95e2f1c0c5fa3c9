import { dataPath } from '@moult/aws';
import type { ClusterConnection, UnitDiagnostics } from '@moult/service';
import { z } from 'zod';

/** What a node shows about one unit of its member. */
export interface UnitEvidence {
  /** `failing`: systemd keeps restarting the unit, or has given up. `changing`: it is starting or stopping. */
  readonly state: 'changing' | 'failing' | 'running' | 'stopped';
  /** How the last failed attempt ended according to systemd, such as `oom-kill`. Empty if none has failed. */
  readonly result: string;
  /** The relevant lines of one attempt: the last failed one if the unit is failing, and otherwise the latest. */
  readonly lines: readonly string[];
  /** The last line of that attempt. */
  readonly lastLine: string;
  /** The file systems that have less than 2 % of their space, or no inode, left. */
  readonly full: readonly ('data' | 'root')[];
}

const schema: z.ZodType<UnitEvidence> = z.object({
  state: z.enum(['changing', 'failing', 'running', 'stopped']),
  result: z.string(),
  lines: z.array(z.string()),
  lastLine: z.string(),
  full: z.array(z.enum(['data', 'root'])),
});

/** The id of systemd's journal message that a unit has failed (SD_MESSAGE_UNIT_FAILURE_RESULT). */
const unitFailed = 'd9b373ed55a64feb8242e02dbe79a49c';

/** Prints a `UnitEvidence`. The arguments are the unit and a Perl expression for the relevant lines. It needs no free disk space. */
const script = `set -u
export LC_ALL=C
unit=$1.service
show() { systemctl show -p "$1" --value "$unit"; }
field() { sed -n "s/^$1=//p" | head -n 1; }
events() { journalctl -q -b -o export "UNIT=$unit" "$@"; }
failure=$(events -n 1 MESSAGE_ID=${unitFailed})
failed=$(printf '%s\\n' "$failure" | field INVOCATION_ID)
restarts=$(show NRestarts)
# A unit in a restart loop spends most of its time starting. An attempt that has far outlived the last one has probably recovered.
is_looping() {
  [ "$restarts" -ge 2 ] && [ -n "$failed" ] || return 1
  began=$(events "INVOCATION_ID=$failed" | field __REALTIME_TIMESTAMP)
  ended=$(printf '%s\\n' "$failure" | field __REALTIME_TIMESTAMP)
  lived=$(((ended - began) / 1000000))
  [ $lived -le 900 ] && [ $(($(date +%s) - ended / 1000000)) -le $((2 * lived + 15)) ]
}
case $(show ActiveState)/$(show SubState) in
  */auto-restart*) state=failing ;;
  # Some services exit with an error when they are asked to stop.
  failed/*) if [ "$restarts" -gt 0 ]; then state=failing; else state=stopped; fi ;;
  inactive/*) state=stopped ;;
  active/*) if is_looping; then state=failing; else state=running; fi ;;
  *) if is_looping; then state=failing; else state=changing; fi ;;
esac
attempt=$failed
[ $state = failing ] || attempt=$(events -n 5 -r | field INVOCATION_ID)
log() { [ -z "$attempt" ] || journalctl -q -o cat -n "$1" "_SYSTEMD_INVOCATION_ID=$attempt"; }
name_if_full() {
  mountpoint -q "$2" || return 0
  df --output=size,avail,itotal,iavail "$2" | awk -v name="$1" 'NR == 2 && ($2 < 0.02 * $1 || ($3 > 0 && $4 == 0)) { print name }'
}
log 5000 | cut -c 1-1000 | grep -aiP -e "$2" | tail -n 40 |
  jq -Rnc --arg state $state --arg last "$(log 1 | cut -c 1-1000)" --arg result "$(printf '%s\\n' "$failure" | field UNIT_RESULT)" \\
    '{ state: $state, result: $result, lines: [inputs], lastLine: $last, full: $ARGS.positional }' \\
    --args $(name_if_full data ${dataPath}) $(name_if_full root /)
`;

/** The script takes a fraction of a second, unless the machine is overloaded. */
const deadlineMs = 20_000;

/** Reads the state and the log of a unit on a node. Changes nothing. Rejects if the node does not answer. */
export async function readUnitEvidence(
  run: NonNullable<ClusterConnection['run']>,
  node: string,
  { unit, ready, error, signatures }: UnitDiagnostics,
): Promise<UnitEvidence> {
  const patterns = [ready ?? [], error, signatures.map(({ pattern }) => pattern)].flat();
  const relevant = patterns.map(({ source }) => `(?:${source})`).join('|');
  const { stdout } = await run(node, { text: script, arguments: [unit, relevant], deadlineMs });
  return schema.parse(JSON.parse(stdout));
}
