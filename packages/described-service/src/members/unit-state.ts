import { redactLog } from '@moult/service';
import { unfinishedFile } from '../create/node-files.js';
import type { Call, Description } from '../format/description.js';
import type { DescribedMember } from './member.js';

/** The name of the status call that Moult adds. A description cannot give a call this name, because of its space. */
export const unitCallName = 'unit state';

/** Safety rule: one restart is no crash loop, however long the recovery from that crash takes. */
const leastRestarts = 2;

/** A process that has lived this long (s) gets calls again. One that fails at its start usually does so within seconds. */
const steadySeconds = 30;

/** systemd counts microseconds, and /proc/uptime seconds. */
const printRestarts = `systemctl show -p ActiveState -p NRestarts -p StateChangeTimestampMonotonic "$MOULT_UNIT.service" |
  awk -F = -v now="$(cut -d . -f 1 /proc/uptime)" '{ unit[$1] = $2 } END {
    if (unit["ActiveState"] != "inactive")
      printf "restarts=%d age=%d\\n", unit["NRestarts"], now - int(unit["StateChangeTimestampMonotonic"] / 1000000)
  }'`;

const printUnfinished = `[ ! -e ${unfinishedFile} ] || cat ${unfinishedFile}`;

/** The state of a member's process, as its node reports it. */
export interface UnitState {
  /** Present while systemd keeps restarting the member. A clause for a message. */
  readonly restarts?: string;
  /** Present until a created member has data, and its `initialize` or `rejoin.finish` has succeeded. It says what is missing. */
  readonly unfinished?: string;
}

/** The call that reads a member's {@link UnitState}. An adopted member gets it only if other members may have to take over its calls. Pure. */
export function buildUnitCall(
  { safeToStop, beforeRun }: Description,
  { isCreated, hasUnit }: Pick<DescribedMember, 'hasUnit' | 'isCreated'>,
): Call | undefined {
  if (isCreated) return { run: ['sh', '-c', `${printRestarts}\n${printUnfinished}`], as: 'text' };
  const isNeeded = hasUnit && (safeToStop ?? beforeRun) !== undefined;
  return isNeeded ? { run: ['sh', '-c', printRestarts], as: 'text' } : undefined;
}

/** Parses the answer to {@link buildUnitCall}. Pure. */
export function parseUnitState(text: string): UnitState {
  const [line = '', restarts = '0', age = '0'] = /^restarts=(\d+) age=(-?\d+)\s*/.exec(text) ?? [];
  const isRestarting = Number(restarts) >= leastRestarts && Number(age) < steadySeconds;
  const unfinished = text.slice(line.length);
  return {
    ...(isRestarting && {
      restarts: `systemd has restarted it ${restarts} times, most recently less than ${String(steadySeconds)} s ago`,
    }),
    ...(unfinished !== '' && { unfinished: redactLog(unfinished, [], 500) }),
  };
}
