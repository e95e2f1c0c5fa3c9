import { type DataRepair, type Observation, spanText } from '@moult/rolling-upgrade/internal';
import type { CommandHints } from './command-hints.js';
import { shellWord } from './shell-word.js';

/** The fields of `status --json` about data repairs. Both are absent if there is nothing to report. */
export interface DataRepairStatus {
  /** The data repairs that nodes owe. `command` starts one. */
  readonly dataRepairs?: readonly (Omit<DataRepair, 'command'> & { readonly command?: string })[];
  /** The age of the last complete pass of the scheduled data repairs; null before the first. */
  readonly scheduledDataRepair?: { readonly ageSeconds: number | null };
}

/** Summarises the data repairs of an observation. Pure. */
export function summariseDataRepairs({ at, service }: Observation, hints: CommandHints): DataRepairStatus {
  const { dataRepairs = [], dataRepairSchedule: schedule } = service;
  const owed = dataRepairs.map(({ command, ...repair }) =>
    command === undefined
      ? repair
      : {
          ...repair,
          command: hints.other('ssh', `${repair.node} -- ${command.words.map(shellWord).join(' ')}`).text,
        },
  );
  const ageSeconds =
    schedule?.lastPassAt == null ? null : Math.max(0, Math.round((at - schedule.lastPassAt) / 1_000));
  return {
    ...(owed.length > 0 && { dataRepairs: owed }),
    ...(schedule !== undefined && { scheduledDataRepair: { ageSeconds } }),
  };
}

/** Formats the state of the data repairs. Pure. */
export function formatDataRepairs({
  dataRepairs = [],
  scheduledDataRepair,
}: DataRepairStatus): readonly string[] {
  const owed = dataRepairs.map(({ node, state, because, command }) => {
    if (state === 'unknown') return `warning: ${because}`;
    const start = state === 'running' || command === undefined ? '' : ` To start it by hand: ${command}`;
    return `warning: ${node} owes a data repair (${state}): ${because}.${start}`;
  });
  if (scheduledDataRepair === undefined) return owed;
  const { ageSeconds } = scheduledDataRepair;
  const pass =
    ageSeconds === null
      ? 'no pass is complete yet'
      : `every table was repaired, or created, within the last ${spanText(1_000 * ageSeconds)}`;
  return [...owed, `scheduled data repair: ${pass}`];
}
