import type { SettingsEntry } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { CheckPoint, RunEnd } from '@moult/rolling-upgrade/internal';
import type { Gate, GateEvent } from '../../rollout/checks/gate.js';
import { type GateContext, passGate } from '../../rollout/checks/pass-gates.js';
import { digestOf } from '../../definition/resolved.js';
import {
  readSettingsChange,
  recordSettingsEvent,
  replaySettings,
  type SettingsChange,
} from '../../state/settings-record.js';
import { runnerClock } from '../../account/runner-clock.js';
import { type LeasedSession, recordsOf } from '../../provisioned/session/cluster-session.js';

/** The cluster whose members restart. */
export interface Restarting {
  readonly leased: LeasedSession;
  readonly stack: ClusterDescription;
  /** The service version that the members run. */
  readonly serviceVersion: string;
  /** Whether the change follows a creation, a rollback or a restore, which no check may block. */
  readonly isExempt: boolean;
}

/** Appends an event to the journal of the change. */
export async function recordEvent(
  { session }: LeasedSession,
  event: Omit<SettingsEntry, 'at' | 'by' | 'run'>,
): Promise<void> {
  await recordSettingsEvent(recordsOf(session), {
    ...event,
    by: session.holder,
    at: session.now().toISOString(),
  });
}

/** Reads the unfinished change, or null. */
export async function readChange({ session }: LeasedSession): Promise<SettingsChange | null> {
  return replaySettings(await readSettingsChange(recordsOf(session)));
}

/**
 * The checks before a step. Hooks run only for a restart. Safety rule: a hook may take long, so the window and the alarms are checked again
 * after it. Pure.
 */
export function listGatesBefore(gates: readonly Gate[], node: string | undefined): readonly Gate[] {
  const due = gates.filter(({ at }) => at.includes('before-node'));
  const expiring = due.filter(({ freshMs }) => freshMs !== undefined);
  return node === undefined || expiring.length === due.length ? expiring : [...due, ...expiring];
}

/** The checks after a restart. An approval is needed only if another step follows. Pure. */
export function listGatesAfter(
  gates: readonly Gate[],
  { restarted }: SettingsChange,
  isLast: boolean,
): readonly Gate[] {
  return gates.filter(
    ({ at, nodes }) =>
      at.includes('after-node') &&
      (nodes === undefined || (!isLast && (nodes === 'between' || restarted.length === 1))),
  );
}

/** Runs checks in turn, and journals their results. Returns false if one has paused the change, or an operator has asked to stop it. */
export async function passGates(
  restarting: Restarting,
  gates: readonly Gate[],
  point: { readonly at: CheckPoint; readonly node?: string },
): Promise<boolean> {
  const { leased } = restarting;
  const change = await readChange(leased);
  if (change === null) return false;
  const event = { ...describeChange(restarting, change), ...point };
  const where = point.node === undefined ? {} : { node: point.node };
  for (const gate of gates) {
    const resumed = change.resumed?.check === gate.name ? { resumed: change.resumed } : {};
    const { kind, says } = await passGate(gate, { ...event, ...resumed }, createContext(leased));
    if (kind === 'stopped') return false;
    const result = { says: `${gate.name}: ${says}`, check: gate.name, ...where };
    await recordEvent(leased, { kind: kind === 'pause' ? 'paused' : 'checked', ...result });
    if (kind === 'pause') return false;
    leased.session.say(`cluster settings: ✓ ${result.says}`);
  }
  return true;
}

/** Runs the hooks that only notify. Safety rule: a failing notification does not stop the change. */
export async function notifyHooks(
  restarting: Restarting,
  gates: readonly Gate[],
  point: { readonly at: CheckPoint; readonly end?: RunEnd },
): Promise<void> {
  const { leased } = restarting;
  const due = gates.filter(({ at }) => at.includes(point.at));
  const change = due.length === 0 ? null : await readChange(leased);
  if (change === null) return;
  for (const gate of due) {
    const { kind, says } = await passGate(
      { ...gate, waitMs: -1 },
      { ...describeChange(restarting, change), ...point },
      createContext(leased),
    );
    await recordEvent(leased, { kind: 'checked', says: `${gate.name}: ${says}`, check: gate.name });
    if (kind !== 'continue') leased.session.say(`warning: ${gate.name} has failed: ${says}`);
  }
}

function createContext(leased: LeasedSession): GateContext {
  return {
    clock: runnerClock(),
    signal: leased.signals.leave,
    say: (line) => leased.session.say(`cluster settings: ${line}`),
    isStopRequested: async () => (await readChange(leased))?.phase !== 'running',
  };
}

/** Describes the change in the terms of a run. A restarted member counts as healthy from now on, so that alarms are watched in full. */
function describeChange(
  { leased: { session }, stack, serviceVersion }: Restarting,
  { begun, restarted }: SettingsChange,
): Pick<GateEvent, 'plan' | 'progress'> {
  const now = runnerClock().now();
  const subject = { stage: 'proven', steps: { prove: { kind: 'passed', at: now } } };
  return {
    plan: {
      hash: digestOf(begun),
      intent: 'settings',
      service: session.release.service,
      serviceVersion,
      image: { id: stack.imageId },
      nodes: stack.nodes.map(({ name, zone, serviceAddress: address }) => ({ name, zone, address })),
      moves: stack.nodes.map(({ name: node }) => ({ node })),
      settings: { bakeMs: 0, canaryBakeMs: 0 },
    },
    progress: {
      acceptedAt: Date.parse(begun.at),
      attachedAt: now,
      subjects: Object.fromEntries(restarted.map((node) => [node, subject])),
    },
  };
}
