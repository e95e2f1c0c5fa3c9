import type { FinalizationEntry } from '@moult/aws/internal';
import { type Check, type Finalized, isDone } from '@moult/report/internal';
import { errorMessage, secondsText } from '@moult/rolling-upgrade/internal';
import { readFinalizationEntries } from '../watch/journal.js';
import { type CommandEnd, describeCommandEnd, runToEnd } from './command-end.js';
import type { Scenario, ScenarioContext, ScenarioResult } from './scenario.js';

const name = 'the upgrade was finalized';

/**
 * Runs `finalize` after a scenario that has completed its upgrade, while the clients still run, and adds its check. The command itself finds
 * out whether a finalization is pending. Rejects only after an interrupt.
 */
export async function finalizeUpgrade(
  { rollsBack }: Pick<Scenario, 'rollsBack'>,
  { session, commands, beginPhase }: ScenarioContext,
  played: ScenarioResult,
): Promise<ScenarioResult> {
  if (session.release.service.finalization === undefined) return played;
  // After a rollback or a halt, the nodes do not run the version that would be finalized.
  if (rollsBack === true || played.run === null || !isDone(played.run.entries)) return played;
  beginPhase('finalize');
  const end = await runToEnd(session, commands.finalize);
  const endedAt = Date.now();
  const entries = await readFinalizationEntries(session).catch((error: unknown) => errorMessage(error));
  if (typeof entries === 'string') {
    const evidence = `${describeCommandEnd(end)}; its journal is unreadable: ${entries}`;
    const check: Check = { name, held: end.code === 0 ? 'undecided' : 'no', evidence };
    return { ...played, checks: [...played.checks, check] };
  }
  const finalized = readFinalized(entries, played.run.run, endedAt);
  return { ...played, finalized, checks: [...played.checks, ...checkFinalized(end, finalized)] };
}

/** The finalization that followed a run. Undefined if none began. */
function readFinalized(
  entries: readonly FinalizationEntry[],
  run: string,
  endedAt: number,
): Finalized | undefined {
  const own = entries.filter((entry) => entry.run === run);
  const begun = own.find(({ kind }) => kind === 'begun');
  if (begun === undefined) return undefined;
  const finished = own.find(({ kind }) => kind === 'finished');
  return {
    target: begun.target,
    from: Date.parse(begun.at),
    to: finished === undefined ? endedAt : Date.parse(finished.at),
    outcome: finished === undefined ? 'failed' : 'succeeded',
  };
}

/** Safety rule: a `finalize` that is refused or unfinished fails the rehearsal. Empty if nothing was pending. */
function checkFinalized(end: CommandEnd, finalized: Finalized | undefined): readonly Check[] {
  if (end.code !== 0 || finalized?.outcome === 'failed')
    return [{ name, held: 'no', evidence: describeCommandEnd(end) }];
  if (finalized === undefined) return [];
  const { target, from, to } = finalized;
  return [{ name, held: 'yes', evidence: `to ${target}, in ${secondsText(to - from)}` }];
}
