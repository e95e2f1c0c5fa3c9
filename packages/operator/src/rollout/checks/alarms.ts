import type { AlarmState } from '@moult/aws/internal';
import { type CheckResult, errorMessage, spanText } from '@moult/rolling-upgrade/internal';
import type { AlarmOptions } from '../../account/settings/define-cluster.js';
import type { Gate, GateEvent } from './gate.js';
import { polled } from './polled.js';

const minute = 60_000;

/**
 * An alarm that has no data for longer than this (ms) pauses the run. A shorter gap is normal, because a replaced node's metrics are
 * missing for a few periods.
 */
const noDataMs = 5 * minute;

/** CloudWatch evaluates an alarm once a minute. */
const evaluationMs = minute;

/**
 * How long alarms are watched after a node by default (ms): `compositeMs` for a composite alarm, whose periods are unknown, and at most
 * `maxMs` for any alarm.
 */
const defaultWatch = { compositeMs: 5 * minute, maxMs: 15 * minute };

/** Reads the states of the named CloudWatch alarms. Alarms that do not exist are omitted from the result. */
export type ReadAlarms = (names: readonly string[], signal: AbortSignal) => Promise<readonly AlarmState[]>;

/**
 * Creates a check of CloudWatch alarms. It runs before each node, during the node's bake time, and afterwards for as long as an alarm could
 * take to fire.
 */
export function alarmCheck(options: AlarmOptions, read: ReadAlarms): Gate {
  const names = [...new Set(options.names)].sort();
  let noDataSince = new Map<string, number>();
  const check = async (event: GateEvent, signal: AbortSignal): Promise<CheckResult> => {
    const alarms = await read(names, signal).catch((error: unknown) => {
      throw new Error(`cannot read the alarms: ${errorMessage(error)}`, { cause: error });
    });
    const withoutData = alarms.filter(({ state }) => state === 'no-data');
    noDataSince = new Map(withoutData.map(({ name }) => [name, noDataSince.get(name) ?? event.now]));
    const missing = names.filter((name) => !alarms.some((alarm) => alarm.name === name));
    return (
      problemOf(alarms, missing, options) ?? noData(noDataSince, event.now) ?? watched(alarms, options, event)
    );
  };
  return {
    name: `alarms ${names.join(', ')}`,
    at: ['before-node', 'bake', 'after-node', 'before-conversion'],
    says: 'must be OK before, during and after each node',
    ...(options.rollback === true ? { rollback: true } : {}),
    deadlineMs: minute,
    retryMs: 5_000,
    freshMs: 10_000,
    // This overall timeout is never reached, because the watch time and the limit for missing data end every wait earlier.
    waitMs: 48 * 60 * minute,
    start: (event) => polled((signal) => check(event, signal)),
  };
}

/** Safety rule: only an alarm that exists and is not firing lets a run continue. */
function problemOf(
  alarms: readonly AlarmState[],
  missing: readonly string[],
  { rollback }: AlarmOptions,
): CheckResult | null {
  const firing = alarms.filter(({ state }) => state === 'firing');
  const says = firing.map(({ name, reason }) => `${name} is firing (${reason})`).join('; ');
  if (firing.length > 0) return { kind: 'pause', says, ...(rollback === true ? { rollback } : {}) };
  if (missing.length === 0) return null;
  return { kind: 'pause', says: `no alarm in this account and region is named ${missing.join(', ')}` };
}

function noData(since: ReadonlyMap<string, number>, now: number): CheckResult | null {
  if (since.size === 0) return null;
  const overdue = [...since].flatMap(([name, at]) => (now - at > noDataMs ? [name] : []));
  return overdue.length > 0
    ? { kind: 'pause', says: `no data for ${spanText(noDataMs)}: ${overdue.join(', ')}` }
    : { kind: 'wait', says: `no data yet: ${[...since.keys()].join(', ')}` };
}

/** Keeps watching the alarms after a node is replaced, because the bake time is shorter than an alarm needs to fire. */
function watched(
  alarms: readonly AlarmState[],
  { watchSeconds }: AlarmOptions,
  { at, node = '', progress, now }: GateEvent,
): CheckResult {
  if (at !== 'after-node') return { kind: 'continue', says: 'OK' };
  const needed = alarms.map(({ evaluationMs: ms }) => (ms ?? defaultWatch.compositeMs) + evaluationMs);
  const watchMs =
    watchSeconds === undefined ? Math.min(Math.max(...needed), defaultWatch.maxMs) : watchSeconds * 1_000;
  const provedAt = progress.subjects[node]?.steps.prove?.at ?? now;
  return now - provedAt < watchMs
    ? { kind: 'wait', says: `OK so far; watching for ${spanText(watchMs)}` }
    : { kind: 'continue', says: `OK ${spanText(now - provedAt)} after the bake time` };
}
