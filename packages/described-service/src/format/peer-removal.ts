import { z } from 'zod';
import { changeSchema, check, ownQueries } from './calls.js';
import type { Description, PeerRemovalCalls } from './description.js';
import { stringsIn } from './placeholders.js';
import type { Problem } from './references.js';
import { condition } from './values.js';

/** The key `removePeer`. */
export const removePeerSchema: z.ZodType<PeerRemovalCalls> = z.strictObject({
  id: condition.exactOptional().describe('The id of `peer`, which is an entry of `voters` or `nonVoters`.'),
  call: changeSchema.describe('Sent to the leader to remove {peer}, whose id is {peerId}.'),
  stop: z.enum(['before', 'after']).describe("Whether the member's unit stops before or after the call."),
  stepDown: changeSchema.exactOptional().describe('Sent to a leader that is about to be replaced.'),
  ask: ownQueries,
  checks: z.array(check).exactOptional().describe('Must hold for every member, or the strategy is refused.'),
});

/** The keys that concern a member's stop and return. The strategy `group` would silently skip them. */
const aroundStop = ['safeToStop', 'beforeStop', 'afterStart', 'afterCatchUp'] as const;

/** Checks that a description's members can be replaced, if it has `removePeer`. Pure. */
export function peerRemovalProblems(description: Description): readonly Problem[] {
  const { removePeer, leader, voters, nonVoters } = description;
  if (removePeer === undefined) return [];
  const at = ['removePeer'];
  if (leader === undefined || voters === undefined)
    return [{ at, message: 'needs "leader" and "voters", which prove that a new member has joined' }];
  const problems: Problem[] = aroundStop
    .filter((key) => key in description)
    .map((key) => ({
      at,
      message: `cannot be combined with "${key}", because the strategy group would skip it`,
    }));
  if (nonVoters === undefined)
    problems.push({ at, message: 'needs "nonVoters"; write [] if every peer has a vote' });
  if (!stringsIn(removePeer.call).some(([, text]) => /\{peer(Id)?\}/.test(text)))
    problems.push({ at: [...at, 'call'], message: 'must name {peer} or {peerId}' });
  return problems;
}
