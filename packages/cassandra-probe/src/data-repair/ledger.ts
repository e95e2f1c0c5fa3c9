import { volumePath } from '../node/scripts.js';
import { buildPrelude, type MemberSite, scheduleMarker, unitTemplate } from './install.js';

/** A span of time, in milliseconds since the epoch. */
interface Span {
  readonly from: number;
  readonly to: number;
}

/** The records of one node about the writes that it may have missed. Times are in milliseconds since the epoch. */
export interface Ledger {
  /** The causes for which the node has marked itself as owing a data repair. */
  readonly owed: readonly string[];
  /** Its last absence. */
  readonly absence: Span | null;
  /** Its last absence that began without a drain, and so may have lost hints for other nodes. */
  readonly crash: Span | null;
  /** It has every write from before this time. 0 if it has never owed a data repair. */
  readonly repairedAt: number;
  /** When its data repair last finished some tables. */
  readonly advancedAt: number;
  /** The errors of the attempts since then, oldest first. */
  readonly failures: readonly string[];
  readonly isRepairing: boolean;
  /** Whether the node lacks the timers, as an adopted one does after a reboot. Only a run starts its data repair then. */
  readonly isUnattended: boolean;
  /** Absent if its schedule is off. Null before its first pass. */
  readonly passedAt?: number | null;
}

/** A script that prints a node's ledger, and changes nothing. Pure. */
export function buildReadScript(site: MemberSite): string {
  return String.raw`${buildPrelude(site)}
systemctl -q is-active ${unitTemplate}repair.timer || echo 'unattended 1'
[ "$(systemctl is-active ${unitTemplate}repair.service)" != activating ] || echo 'repairing 1'
${site.adopted !== undefined ? '' : `[ ! -e ${volumePath}/${scheduleMarker} ] || echo 'schedule 1'`}
echo "invocation-$(show InvocationID) 1"
as_owner find "$ledger" -maxdepth 1 -type f -printf '%f %T@\n' 2>/dev/null || :
as_owner tail -n 20 "$ledger/failures" 2>/dev/null | sed 's/^/! /'`;
}

/** Parses the output of {@link buildReadScript}. A node without a ledger owes nothing that is known. Pure. */
export function parseLedger(output: string): Ledger {
  const lines = output.split('\n');
  const times = new Map(
    lines
      .map((line) => line.split(' '))
      .map(([name = '', seconds = '']) => [name, 1_000 * parseInt(seconds)]),
  );
  const readSpan = (first: string, last: string): Span | null => {
    const [from, to] = [times.get(first), times.get(last)];
    return from === undefined || to === undefined ? null : { from, to };
  };
  const passedAt = times.get('passed') ?? 0;
  return {
    owed: listOwed([...times.keys()]),
    absence: readSpan('left', 'returned'),
    crash: readSpan('crashed', 'recovered'),
    repairedAt: times.get('repaired') ?? 0,
    advancedAt: times.get('advanced') ?? 0,
    failures: lines.flatMap((line) => (line.startsWith('! ') ? line.slice(2) : [])),
    isRepairing: times.has('repairing'),
    isUnattended: times.has('unattended'),
    ...(times.has('schedule') && { passedAt: passedAt > 0 ? passedAt : null }),
  };
}

/** An earlier start that is still on record has had no drain, even if the node has not marked that yet. */
function listOwed(names: readonly string[]): readonly string[] {
  const marked = names.flatMap((name) => /^owed-(.+)/.exec(name)?.[1] ?? []);
  const hasCrashed = names.some(
    (name) => name.startsWith('running-') && !names.includes(name.replace('running-', 'invocation-')),
  );
  return [...new Set([...marked, ...(hasCrashed ? ['undrained'] : [])])].toSorted();
}
