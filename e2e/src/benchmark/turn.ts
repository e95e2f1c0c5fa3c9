import type { Stretch } from '@moult/report/internal';
import type { Entry } from '@moult/rolling-upgrade/internal';

/**
 * The time span of a node's replacement according to the journal: from the decision to stop it until it passed its health check (the step
 * `prove`). Null if either entry is missing. Pure.
 */
export function turnOf(entries: readonly Entry[], node: string): Stretch | null {
  const down = entries.find(
    ({ fact }) => fact.kind === 'effect-intended' && fact.subject === node && fact.step === 'take-down',
  );
  const back = entries.findLast(
    ({ fact }) => fact.kind === 'step-passed' && fact.subject === node && fact.step === 'prove',
  );
  return down === undefined || back === undefined ? null : { from: down.at, to: back.at };
}

/**
 * How long a node was unreachable during its replacement, and at other times (ms). The latter is reported but is not downtime: on a busy
 * host, all members seem unreachable when the sampler gets no CPU. Pure.
 */
export function outOf(
  absences: readonly Stretch[],
  turn: Stretch,
): { readonly inTurnMs: number; readonly elsewhereMs: number } {
  const isInTurn = ({ from, to }: Stretch): boolean => to > turn.from && from < turn.to;
  const sum = (some: readonly Stretch[]): number => some.reduce((ms, { from, to }) => ms + to - from, 0);
  return {
    inTurnMs: sum(absences.filter(isInTurn)),
    elsewhereMs: sum(absences.filter((one) => !isInTurn(one))),
  };
}

/** Lists a node's journal entries from the step that stops it (`take-down`) on, each with the elapsed seconds. Pure. */
export function turnLines(entries: readonly Entry[], node: string): readonly string[] {
  const own = entries.flatMap(({ at, fact }) =>
    'subject' in fact && fact.subject === node ? [{ at, what: `${fact.step} ${fact.kind}` }] : [],
  );
  const first = own.findIndex(({ what }) => what === 'take-down effect-intended');
  const from = own[first]?.at ?? 0;
  return first < 0
    ? []
    : own.slice(first).map(({ at, what }) => `${node} +${((at - from) / 1_000).toFixed(2)} ${what}`);
}
