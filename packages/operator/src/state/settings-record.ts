import { S3SettingsJournal, type SettingsEntry } from '@moult/aws/internal';
import { observeCurrentRun, type RunRecords } from './current-run.js';

/** A change of cluster settings that has begun and not finished. */
export interface SettingsChange {
  readonly begun: SettingsEntry;
  readonly phase: 'running' | 'paused' | 'halted' | 'aborting';
  /** The reason for the pause, the halt or the abort. */
  readonly because: string;
  /** The check that has paused the change, and the request that has resumed it since. Null once a check has run again. */
  readonly resumed: { readonly check: string; readonly by: string; readonly because: string } | null;
  /** Whether any step has begun. Until then, the members are as before the change. */
  readonly isStored: boolean;
  /** The nodes whose restart has begun, in order. A node may restart twice. */
  readonly restarted: readonly string[];
  /** The names of the settings that its steps have begun to apply. */
  readonly parameters: readonly string[];
  /** The node whose restart has not passed the checks that follow it. */
  readonly unverified: string | null;
}

/** The limit of appends that collide. Only the runner and an operator's requests write to the journal. */
const maxCollisions = 5;

/** Reads the events of the unfinished change of cluster settings, oldest first. Empty if there is none. */
export async function readSettingsChange({ s3, place }: RunRecords): Promise<readonly SettingsEntry[]> {
  return selectUnfinished((await new S3SettingsJournal(s3, place).read()).entries);
}

function selectUnfinished(entries: readonly SettingsEntry[]): readonly SettingsEntry[] {
  return entries.slice(entries.findLastIndex(({ kind }) => kind === 'finished') + 1);
}

const phaseAfter: Readonly<Partial<Record<SettingsEntry['kind'], SettingsChange['phase']>>> = {
  paused: 'paused',
  halted: 'halted',
  resumed: 'running',
  aborted: 'aborting',
};

/** The state of a change after its events. Null if there are none. Pure. */
export function replaySettings([begun, ...later]: readonly SettingsEntry[]): SettingsChange | null {
  if (begun === undefined) return null;
  const request =
    later.find(({ kind }) => kind === 'aborted') ?? later.findLast(({ kind }) => kind in phaseAfter);
  const restarts = later.filter(
    ({ kind, node }) => node !== undefined && (kind === 'step' || kind === 'verified'),
  );
  const last = restarts.at(-1);
  return {
    begun,
    phase: (request && phaseAfter[request.kind]) ?? 'running',
    because: request?.says ?? '',
    resumed: findResumedCheck(later),
    isStored: later.some(({ kind }) => kind === 'step'),
    restarted: restarts.flatMap(({ kind, node = '' }) => (kind === 'step' ? [node] : [])),
    parameters: [...new Set(later.flatMap(({ parameters = [] }) => parameters))],
    unverified: last?.kind === 'step' ? (last.node ?? null) : null,
  };
}

/** Safety rule: a `resume` approves only the node at which the approval has paused the change. */
function findResumedCheck(entries: readonly SettingsEntry[]): SettingsChange['resumed'] {
  const at = entries.findLastIndex(({ kind, check }) => kind === 'paused' && check !== undefined);
  const [{ check } = { check: undefined }, ...since] = at < 0 ? [] : entries.slice(at);
  const resume = since.find(({ kind }) => kind === 'resumed');
  const isUsed = since.some(({ kind }) => kind === 'verified' || kind === 'step');
  return check === undefined || resume === undefined || isUsed
    ? null
    : { check, by: resume.by, because: resume.says };
}

/**
 * Appends an event to the unfinished change, or begins one. Returns false, and writes nothing, if the change has finished meanwhile. An event
 * that stands `alone` needs no change.
 */
export async function recordSettingsEvent(
  records: RunRecords,
  event: Omit<SettingsEntry, 'run'>,
  scope: 'alone' | 'of-change' = 'of-change',
): Promise<boolean> {
  const journal = new S3SettingsJournal(records.s3, records.place);
  const run = (await observeCurrentRun(records)).pointer.record?.run ?? null;
  for (let collisions = 0; collisions < maxCollisions; collisions += 1) {
    const history = await journal.read();
    if (scope !== 'alone' && event.kind !== 'begun' && selectUnfinished(history.entries).length === 0)
      return false;
    if ((await journal.append({ ...event, run }, history)) === 'written') return true;
  }
  throw new Error('Other commands keep changing the journal of cluster settings.');
}
