import type { CheckResult } from '@moult/rolling-upgrade/internal';
import type { Gate, GateEvent } from './gate.js';
import { polled } from './polled.js';
import { type Frontend, askYesOrNo } from '../../messages/frontend.js';
import { approvalName } from '../../messages/describe-run-end.js';

/** The process that asks for approval. */
export interface Approver {
  /** This process's name in the journal. */
  readonly holder: string;
  /** Looks up the ARN of this process's AWS credentials. */
  readonly caller: () => Promise<string>;
  readonly openPrompt: Frontend['openPrompt'];
}

/** An unanswered prompt holds the cluster's lease, so the run pauses after this long (ms). */
const promptMs = 30 * 60_000;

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
  { holder, caller, openPrompt }: Approver,
  signal: AbortSignal,
): Promise<CheckResult> {
  const approvedBy = async (by: string, how: string): Promise<CheckResult> => {
    // The journal records the AWS identity only if this process's user approved, because the credentials of another process are unknown.
    const arn = by === holder ? await caller().catch(() => null) : null;
    return { kind: 'continue', says: `approved by ${by}${arn === null ? '' : ` as ${arn}`}${how}` };
  };
  if (resumed !== undefined) return approvedBy(resumed.by, `: ${resumed.because}`);
  const prompt = openPrompt(signal);
  if (prompt === null) return { kind: 'pause', says: `${node} is healthy; resume the run to approve it` };
  // Safety rule: keys that were pressed before the prompt do not answer it.
  return (await askYesOrNo(prompt, `${node} is replaced and healthy. Continue?`, 'discarded'))
    ? approvedBy(holder, ' at the prompt')
    : { kind: 'pause', says: `declined by ${holder}` };
}
