import { setTimeout as sleep } from 'node:timers/promises';
import type { CheckResult } from '@moult/rolling-upgrade/internal';
import { confirmer, type Terminal } from '../program/confirm.js';
import type { Gate, GateEvent } from './gate.js';
import { polled } from './polled.js';

/** The name of the check, which also identifies its pauses. */
export const approvalName = 'approval';

/** The process that asks for approval. */
export interface Approver {
  /** This process's name in the journal. */
  readonly holder: string;
  /** Looks up the ARN of this process's AWS credentials. */
  readonly caller: () => Promise<string>;
  readonly terminal: (signal: AbortSignal) => Terminal;
}

/** An unanswered prompt holds the cluster's lease, so the run pauses after this long (ms). */
const promptMs = 30 * 60_000;

/** How long (ms) the terminal's buffered input is read and discarded before a prompt. */
const discardMs = 200;

/** Asks for approval on the terminal. Without one, it pauses the run, and `resume` approves. */
export function approvalCheck(when: 'canary' | 'every-node', approver: Approver): Gate {
  return {
    name: approvalName,
    at: ['after-node'],
    nodes: when === 'canary' ? 'first' : 'between',
    says: when === 'canary' ? 'after the canary' : 'after every node',
    deadlineMs: promptMs,
    retryMs: 0,
    waitMs: 0,
    start: (event) => polled((signal) => approve(event, approver, signal)),
  };
}

async function approve(
  { node = '', resumed }: GateEvent,
  { holder, caller, terminal }: Approver,
  signal: AbortSignal,
): Promise<CheckResult> {
  const approvedBy = async (by: string, how: string): Promise<CheckResult> => {
    // The journal records the AWS identity only if this process's user approved, because the credentials of another process are unknown.
    const arn = by === holder ? await caller().catch(() => null) : null;
    return { kind: 'continue', says: `approved by ${by}${arn === null ? '' : ` as ${arn}`}${how}` };
  };
  if (resumed !== undefined) return approvedBy(resumed.by, `: ${resumed.because}`);
  const prompt = terminal(signal);
  if (!prompt.answers) return { kind: 'pause', says: `${node} is healthy; resume the run to approve it` };
  await discardInput(prompt.input);
  const confirm = confirmer({ yes: false, next: '' }, prompt);
  return (await confirm(`${node} is replaced and healthy. Continue?`))
    ? approvedBy(holder, ' at the prompt')
    : { kind: 'pause', says: `declined by ${holder}` };
}

/** Safety rule: keys that were pressed before the prompt do not answer it. */
async function discardInput(input: NodeJS.ReadableStream): Promise<void> {
  input.resume();
  await sleep(discardMs);
  input.pause();
}
