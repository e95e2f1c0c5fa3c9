import { type CheckResult, spanText } from '@moult/rolling-upgrade/internal';
import type { MaintenanceOptions, WindowOptions } from '../../account/settings/define-cluster.js';
import type { Gate, GateEvent } from './gate.js';
import { weekdays } from './schema.js';

const minute = 60_000;
const minutesPerDay = 24 * 60;

/**
 * The longest time (ms) that a run waits for a maintenance window to open. For a later window it pauses, because waiting holds the lease
 * and a CI job.
 */
const waitMs = 10 * minute;

/** The time that a node's replacement or restart is expected to take, without its bake time. */
const defaultNodeMinutes = 10;

/** How far ahead to search for a window: two weeks, because a weekly window may fall into the hour that daylight saving time skips. */
const searchMinutes = 15 * minutesPerDay;

/** A wall-clock time: the index into `weekdays`, and minutes since midnight. */
interface LocalTime {
  readonly day: number;
  readonly minutes: number;
}

/** Maintenance windows as a check: work begins only if it is expected to finish while a window is open. */
export function maintenanceCheck(options: MaintenanceOptions): Gate {
  const { windows, timeZone } = options;
  const listed = windows.map(({ days, start, end }) => `${days?.join(',') ?? 'daily'} ${start}-${end}`);
  return {
    name: 'maintenance window',
    at: ['before-node', 'before-conversion'],
    says: `${listed.join('; ')} (${timeZone})`,
    deadlineMs: minute,
    retryMs: 5_000,
    freshMs: 5_000,
    waitMs: 2 * waitMs,
    start: (event) => {
      const result = windowResult(options, event.now, expectedMs(options, event));
      return { result: () => result, cancel: () => undefined };
    },
  };
}

/** The line of a plan whose first step would wait for a window if it began at `now`. `bakeMs` is that step's bake time. Pure. */
export function describeWindowWait(
  options: MaintenanceOptions | false | undefined,
  now: number,
  bakeMs = 0,
): readonly string[] {
  if (options === undefined || options === false) return [];
  const { kind, says } = windowResult(
    options,
    now,
    (options.nodeMinutes ?? defaultNodeMinutes) * minute + bakeMs,
  );
  if (kind === 'continue') return [];
  const effect = kind === 'wait' ? '' : ' Until then it is paused: resume continues it, and abort ends it.';
  return [`This change waits for a maintenance window: ${says}.${effect}`];
}

/** Whether work of `neededMs` may begin at `now`. A window is open whenever the zone's wall clock is inside it. Pure. */
export function windowResult(options: MaintenanceOptions, now: number, neededMs: number): CheckResult {
  const format = new Intl.DateTimeFormat('en-US', {
    timeZone: options.timeZone,
    weekday: 'short',
    hour: '2-digit',
    minute: '2-digit',
    hourCycle: 'h23',
  });
  const isOpen = (at: number): boolean => {
    const time = localTime(format, at);
    return options.windows.some((window) => contains(window, time));
  };
  const start = firstFit(isOpen, now, neededMs);
  const needs = spanText(neededMs);
  if (start === now) return { kind: 'continue', says: `open for the expected ${needs}` };
  if (start === null) return { kind: 'pause', says: `no window is long enough for the expected ${needs}` };
  const utc = `${new Date(start).toISOString().slice(0, 16)}Z`;
  return {
    kind: start - now <= waitMs ? 'wait' : 'pause',
    says: `the next window with room for ${needs} opens ${format.format(start)} ${options.timeZone} (${utc})`,
  };
}

/** The first instant from `now` that is followed by `neededMs` of open time. Real minutes are counted, so clock changes need no special case. */
function firstFit(isOpen: (at: number) => boolean, now: number, neededMs: number): number | null {
  const first = now - (now % minute);
  let start = now;
  for (let at = first; at < first + searchMinutes * minute; at += minute) {
    if (!isOpen(at)) start = at + minute;
    else if (at + minute - start >= neededMs) return start;
  }
  return null;
}

function localTime(format: Intl.DateTimeFormat, at: number): LocalTime {
  const parts = new Map(format.formatToParts(at).map(({ type, value }) => [type, value]));
  return {
    day: weekdays.findIndex((day) => day === parts.get('weekday')?.toLowerCase()),
    minutes: Number(parts.get('hour')) * 60 + Number(parts.get('minute')),
  };
}

/** Whether a local time is inside a maintenance window. A window that passes midnight belongs to the day on which it starts. */
function contains({ days = weekdays, start, end }: WindowOptions, { day, minutes }: LocalTime): boolean {
  const startsOn = (index: number): boolean => days.some((one) => one === weekdays[(index + 7) % 7]);
  const [from, to] = [minutesOf(start), minutesOf(end)];
  if (from < to) return startsOn(day) && minutes >= from && minutes < to;
  return (startsOn(day) && minutes >= from) || (startsOn(day - 1) && minutes < to);
}

function minutesOf(time: string): number {
  const [hours = 0, minutes = 0] = time.split(':').map(Number);
  return hours * 60 + minutes;
}

/**
 * Estimates how long the next node replacement or data conversion takes: the configured time plus the bake time, or the slowest replacement
 * so far if that is longer. Replacements from before a resume are ignored, because their times may include a halt.
 */
function expectedMs(
  { nodeMinutes = defaultNodeMinutes, conversionMinutes = 60 }: MaintenanceOptions,
  { at, node, plan, progress }: GateEvent,
): number {
  if (at === 'before-conversion') return conversionMinutes * minute;
  const { bakeMs, canaryBakeMs } = plan.settings;
  const isCanary = plan.moves.some((move) => move.node === node && move.canary);
  const measured = Object.values(progress.subjects).flatMap(({ steps: { 'hand-over': first, prove } }) =>
    first !== undefined && prove?.kind === 'passed' && first.at >= progress.attachedAt
      ? [prove.at - first.at]
      : [],
  );
  return Math.max(nodeMinutes * minute + (isCanary ? canaryBakeMs : bakeMs), ...measured);
}
