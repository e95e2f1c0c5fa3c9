import { type Check, replacementsOf, type Stretch } from '@moult/report/internal';
import type { Entry } from '@moult/rolling-upgrade/internal';
import { parties, type Wait, type WaitSummary, waitsIn, describeWaits } from '../host/waits.js';
import type { ClientsResult } from '../clients/messages.js';
import { standstills } from '../traffic/observable-gaps.js';

/** The speed budgets that the user set explicitly. They apply on any host; the defaults can be undecided on a busy one. */
export interface RequestedSpeed {
  /** Whether the user set a limit on the longest time without an acknowledged write. */
  readonly outage: boolean;
  /** Whether the user asked to enforce all other speed limits. */
  readonly rest: boolean;
}

/** How a duration that exceeds its limit is evaluated: as measured, or minus the time spent waiting for an overloaded host's CPU and disk. */
export interface SpeedRules {
  /** How long the processes that serve a request waited for the host within a time span. */
  readonly waited: (stretch: Stretch) => WaitSummary;
  /** `clock` uses the elapsed time. `without-waiting` subtracts the time spent waiting for the host. */
  readonly by: 'clock' | 'without-waiting';
}

/**
 * Returns the waits that are blamed on the host instead of the upgrade: measured CPU and disk waits, and stalls of the clients. A node that
 * is down for replacement serves no client, so its waits are excluded. Pure.
 */
export function excusingWaits(
  { host, record }: Pick<ClientsResult, 'host' | 'record'>,
  runs: readonly (readonly Entry[])[],
): readonly Wait[] {
  const down = runs.flatMap(downTimes);
  const serves = ({ who, from, to }: Wait): boolean =>
    !down.some((one) => one.node === who && one.from < to && from < one.to);
  const still = standstills(record).map(({ from, to }) => ({
    who: parties.clients,
    from,
    to,
    ms: to - from,
  }));
  return [...host.waits.filter(serves), ...still];
}

/** The time spans in which the run had a node down, from `take-down` until it was verified. Pure. */
export function downTimes(entries: readonly Entry[]): readonly (Stretch & { readonly node: string })[] {
  return replacementsOf(entries).flatMap(({ node, to }) => {
    const down = entries.find(
      ({ fact }) => fact.kind === 'effect-intended' && fact.step === 'take-down' && fact.subject === node,
    );
    return down === undefined ? [] : [{ node, from: down.at, to }];
  });
}

/** Creates the rules for evaluating speed limits, from the measured CPU and disk waits. Pure. */
export function rulesFor(waits: readonly Wait[], by: SpeedRules['by']): SpeedRules {
  return { by, waited: (stretch) => waitsIn(waits, stretch) };
}

/** A measured time span, such as a write pause, that is compared with a speed limit. */
export interface Timed extends Stretch {
  /** A description of what happened in this time span, with its figures, for the report. */
  readonly says: string;
}

/**
 * Evaluates durations that exceed a limit (ms). The check is undecided if each is within the limit after subtracting the time spent waiting
 * for the host's CPU and disk, and fails otherwise. `what` names the subject in the message about a busy host. Pure.
 */
export function judgeOverBudget(
  over: readonly [Timed, ...Timed[]],
  budgetMs: number,
  { name, what, rules }: { readonly name: string; readonly what: string; readonly rules: SpeedRules },
): Check {
  const judged = over.map((one) => {
    const waited = rules.waited(one);
    const leftMs = one.to - one.from - waited.ms;
    return { leftMs, says: `${one.says}; ${describeWaits(waited)}` };
  });
  const worst = judged.reduce((most, one) => (one.leftMs > most.leftMs ? one : most));
  return worst.leftMs > budgetMs || rules.by === 'clock'
    ? { name, held: 'no', evidence: worst.says }
    : { name, held: 'undecided', evidence: describeBusyHost(what, worst.says) };
}

/** The message for a check that an overloaded host left undecided. */
export function describeBusyHost(what: string, says: string): string {
  return `this host was too busy to judge ${what}: ${says}`;
}
