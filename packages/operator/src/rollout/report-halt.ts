import type { RunRecord } from '@moult/aws/internal';
import {
  type Entry,
  type Halt,
  isDescriptionMistake,
  nothingYet,
  type Observation,
  type Plan,
  replay,
  type RunEnd,
} from '@moult/rolling-upgrade/internal';
import { describeCauses } from './diagnosis/remedies.js';
import { readEntries } from '../state/current-run.js';
import { CommandStopped, type Outcome } from '../messages/outcome.js';
import { omitRepeatedCauses } from '../messages/causes.js';
import { explainRunEnd } from '../messages/describe-run-end.js';
import type { Deployment, ManagedCluster, RepairAdvice } from './managed-cluster.js';
import { omitRollback } from './recovery-command.js';
import { adviseStoppedRun } from './stopped-run-advice.js';

/** Describes a halt with the members' current problems. `advice` is the command that follows from them, if there is any. The report reuses the observation `after`. */
export async function explainHalt(
  { runner, records }: Pick<ManagedCluster, 'records' | 'runner'>,
  deployment: Deployment,
  {
    run,
    plan,
    end,
  }: { readonly run: string; readonly plan: Plan; readonly end: RunEnd & { kind: 'halted' } },
): Promise<{ readonly stop: CommandStopped; readonly advice: Outcome | null; readonly after?: Observation }> {
  const { hints, roleNames: roles } = runner;
  // The journal, the observation and the log only improve the advice, so the halt is described even if they cannot be read.
  const [entries, found, log = []] = await Promise.all([
    readEntries(records, run).catch(() => []),
    observeCauses(deployment, end.halt).catch(() => null),
    deployment.quoteLog?.(end.halt).catch(() => []),
  ]);
  const progress = { ...replay(nothingYet, entries), plan, phase: end };
  const own = explainRunEnd(end, hints, hints.other('status'), { entries, roles });
  const advice = adviseStoppedRun(hints, progress, found?.repair);
  const outcome = {
    ...own,
    ...advice,
    lines: [
      ...omitRepeatedCauses([...own.lines, ...(found?.causes ?? [])]),
      ...log,
      ...(advice?.lines ?? []),
    ],
  };
  return { stop: new CommandStopped('needs-operator', outcome), advice, ...(found && { after: found.seen }) };
}

/** Gives the halts of a journal the commands that were printed, for the report. `advice` belongs to the last halt. Pure. */
export function adaptHalts(
  entries: readonly Entry[],
  record: Pick<RunRecord, 'intent' | 'keepsImage' | 'purpose'>,
  advice: Outcome | null,
): readonly Entry[] {
  const last = entries.findLast(({ fact }) => fact.kind === 'halted');
  return entries.map((entry) => {
    if (entry.fact.kind !== 'halted') return entry;
    const fact = omitRollback(entry.fact, record);
    const halt = entry === last && advice !== null ? addAdvice(fact.halt, advice) : fact.halt;
    return { ...entry, fact: { ...fact, halt } };
  });
}

function addAdvice(halt: Halt, { lines, next }: Outcome): Halt {
  const sentences = [...lines, ...(next === undefined ? [] : [`First run: ${next.text}`])];
  const when = `not yet. ${sentences.join(' ')}`;
  return { ...halt, next: halt.next.map((one) => (one.command === 'resume' ? { ...one, when } : one)) };
}

async function observeCauses(
  deployment: Deployment,
  halt: Halt,
): Promise<{
  readonly seen: Observation;
  readonly causes: readonly string[];
  readonly repair: RepairAdvice;
}> {
  // The run has just confirmed such a mistake, so repeated observations would only delay its message.
  const seen = await deployment.report.observe(isDescriptionMistake(halt) ? 1 : undefined);
  return { seen, causes: describeCauses(seen), repair: (await deployment.adviseOnNodes(seen)).repair };
}
