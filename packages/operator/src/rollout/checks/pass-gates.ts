import { type CheckResult, type Clock, spanText } from '@moult/rolling-upgrade/internal';
import type { Gate, GateEvent } from './gate.js';

/** How often a running check is polled (ms). */
const pollMs = 200;

/** The maximum length of a check's message, which keeps the journal small. */
const maxText = 1_000;

/** The operation that waits for checks outside the engine. */
export interface GateContext {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
  /** Whether an operator has asked to pause or abort. */
  readonly isStopRequested: () => Promise<boolean>;
}

/** The end of a check. `stopped`: an operator's request has ended the wait. */
export type GateResult = Pick<CheckResult, 'says'> & { readonly kind: 'continue' | 'pause' | 'stopped' };

/** Runs a check until it passes or pauses. It pauses if it has no result or keeps waiting for longer than its own limits. */
export async function passGate(
  gate: Gate,
  event: Omit<GateEvent, 'now'>,
  context: GateContext,
): Promise<GateResult> {
  const { clock, say } = context;
  const since = clock.now();
  for (let isFirst = true; ; isFirst = false) {
    const result = await runOnce(gate, { ...event, now: clock.now() }, context);
    const says = result.says.slice(0, maxText);
    if (result.kind !== 'wait') return { kind: result.kind, says };
    if (clock.now() - since > gate.waitMs)
      return { kind: 'pause', says: `still waiting after ${spanText(gate.waitMs)}: ${says}` };
    if (isFirst) say(`${gate.name} waits: ${says}`);
    await clock.sleep(gate.retryMs);
    if (await context.isStopRequested()) return { kind: 'stopped', says };
  }
}

async function runOnce(gate: Gate, event: GateEvent, { clock, signal }: GateContext): Promise<CheckResult> {
  signal.throwIfAborted();
  const running = gate.start(event);
  try {
    for (;;) {
      const result = running.result();
      if (result !== null) return result;
      if (clock.now() - event.now > gate.deadlineMs)
        return { kind: 'pause', says: `no result within ${spanText(gate.deadlineMs)}` };
      await clock.sleep(pollMs);
      signal.throwIfAborted();
    }
  } finally {
    running.cancel();
  }
}
