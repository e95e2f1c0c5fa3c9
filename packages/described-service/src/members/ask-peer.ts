import { reasonOf } from '@moult/member-probe/internal';
import type { Checklist } from '../format/description.js';
import { FurtherCalls, type Respondent, toAnswers } from './collect.js';
import { failedChecks } from './conclude.js';
import type { CallInput } from './member.js';
import type { MemberState } from './state.js';

/** A member that has answered, with its state. */
export interface Peer {
  readonly respondent: Respondent;
  readonly state: MemberState;
}

/**
 * Asks the `healthy` members whether one that keeps crashing may stop, and returns the reasons why it must not. Safety rule: a check whose
 * call has failed does not hold.
 */
export async function askPeers(
  checklist: Checklist,
  healthy: readonly [Peer, ...Peer[]],
  input: CallInput,
): Promise<readonly string[]> {
  const [{ respondent: first }] = healthy;
  const healthyIds = healthy.flatMap(({ state }) => state.member ?? []).join(',');
  const calls = new FurtherCalls(
    healthy.map(({ respondent }) => respondent),
    { ...input, values: { healthyIds } },
  );
  try {
    const answers = await Promise.all(
      Object.entries(checklist.ask ?? {}).map(
        async ([name, call]) => [name, await calls.askAny(name, call)] as const,
      ),
    );
    const all = { ...toAnswers({ ...first, replies: [] }), ...Object.fromEntries(answers) };
    return failedChecks(checklist, all).map((text) => first.member.redact(text));
  } catch (error) {
    return [`safeToStop.fromPeer could not be checked: ${first.member.redact(reasonOf(error))}`];
  }
}
