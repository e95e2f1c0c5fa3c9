import { setTimeout as sleep } from 'node:timers/promises';
import type { CallOptions } from '@moult/member-probe';
import type { Call } from '../format/description.js';
import type { CallInput, DescribedMember } from './member.js';
import { type QueryContext, queryMember } from './query.js';
import type { MemberState } from './state.js';

/** How many times the leader is queried after a request to give up leadership, 500 ms apart, before the request may be repeated. */
const handOverPolls = 10;

/** Whether a member is healthy and names itself as the leader. Pure. */
export function isLeading({ node, leader, problems }: MemberState): boolean {
  return leader === node && problems.length === 0;
}

/** Queries whether a member leads. Rejects if that is unknown. */
export async function leads(
  context: QueryContext,
  member: DescribedMember,
  limits: CallOptions,
): Promise<boolean> {
  return isLeading(await queryMember(context, member, limits));
}

/** Sends the leader a call that ends its leadership, and waits a few seconds for the effect. */
export async function giveUpLeadership(
  context: QueryContext,
  leader: DescribedMember,
  call: Call,
  { values = {}, ...limits }: CallInput,
): Promise<void> {
  await leader.send(call, { ...limits, values });
  // A member may fail its status calls while it changes its role. The caller finds out who leads.
  const stillLeads = (): Promise<boolean> => leads(context, leader, limits).catch(() => false);
  for (let polls = 0; polls < handOverPolls && (await stillLeads()); polls += 1)
    await sleep(500, undefined, { signal: limits.signal });
}
