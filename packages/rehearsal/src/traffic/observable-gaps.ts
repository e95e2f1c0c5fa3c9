import { type Silence, silences } from '@moult/history-checker/internal';
import type { TrafficRecord } from '@moult/operator/internal/traffic';

/** A write pause, and the part of it in which the clients were able to receive a response (ms). */
export interface ObservableGap extends Silence {
  readonly heardMs: number;
}

/** An operation sent this late (ms) indicates a stall in the clients' process, because the schedule never waits for a member. */
const stallMs = 50;

/**
 * The write pauses, each minus the time in which the clients stalled. A blocked or descheduled process receives no response, whatever the
 * cluster does. Pure.
 */
export function observableGaps(record: TrafficRecord): readonly ObservableGap[] {
  const { operations, schedule } = record;
  const still = standstills(record);
  return silences(operations, schedule).map((gap) => ({
    ...gap,
    heardMs: gap.to - gap.from - overlapMs(still, gap),
  }));
}

/**
 * The time spans in which the clients' own process stalled: an operation was sent late, or none was sent at all. Overlapping spans are
 * merged. Withholding operations because too many are pending is not a stall.
 */
export function standstills({ operations, withheld, schedule: { to } }: TrafficRecord): readonly Silence[] {
  const held = operations.flatMap(({ due, start }) =>
    due !== undefined && start - due > stallMs ? [{ from: due, to: start }] : [],
  );
  const awake = [...operations.map(({ start }) => start), ...withheld.map(({ at }) => at)].sort(
    (a, b) => a - b,
  );
  const idle = awake
    .map((from, index) => ({ from, to: awake[index + 1] ?? to }))
    .filter((one) => one.to - one.from > stallMs);
  const late = [...held, ...idle].sort((a, b) => a.from - b.from);
  const merged: { from: number; to: number }[] = [];
  for (const { from, to } of late) {
    const last = merged.at(-1);
    if (last !== undefined && from <= last.to) last.to = Math.max(last.to, to);
    else merged.push({ from, to });
  }
  return merged;
}

function overlapMs(stretches: readonly Silence[], { from, to }: Silence): number {
  return stretches.reduce(
    (sum, one) => sum + Math.max(0, Math.min(one.to, to) - Math.max(one.from, from)),
    0,
  );
}

/** The longest of these write pauses (ms); 0 if there are none. */
export function longestObservable(gaps: readonly ObservableGap[]): number {
  return gaps.reduce((most, { heardMs }) => Math.max(most, heardMs), 0);
}
