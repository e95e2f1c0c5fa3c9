import { reasonOf } from '@moult/member-probe/internal';
import type { MemberProblem } from '@moult/rolling-upgrade/internal';
import type { Description } from '../format/description.js';
import type { Reply } from './collect.js';

/** The problem of a member whose answers or errors have one of the description's `noQuorum` texts. Empty if they have none. Pure. */
export function findNoQuorum(
  { noQuorum = [] }: Description,
  replies: readonly Reply[],
): readonly MemberProblem[] {
  // The answer to a shared call is another member's.
  const said = replies
    .filter(({ call }) => call.shared !== true)
    .map((reply) => ('error' in reply ? reasonOf(reply.error) : JSON.stringify(reply.value)));
  const found = noQuorum.find((text) => said.some((one) => one.includes(text)));
  return found === undefined ? [] : [{ kind: 'no-quorum', message: `it has no quorum: "${found}"` }];
}

/** Whether a service needs a majority of all its nodes. An adopted cluster without `leader` may have nodes that do not vote. Pure. */
export function needsMajority({ leader, create }: Description, isCreated: boolean): boolean {
  return leader !== undefined || (isCreated && create?.allNodesVote === true);
}
