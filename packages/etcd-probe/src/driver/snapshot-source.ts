import type { EtcdClient } from '../client/client.js';
import type { DriverContext } from './options.js';

/**
 * The member from which a snapshot is taken: a voting follower without errors that has applied the revision `atLeast`, so that the leader
 * holds no long read transaction. If there is none, it is the leader, because a cluster in that state needs the snapshot all the more.
 */
export async function chooseSnapshotSource(
  { nodes, connect, callMs, questionMs }: DriverContext,
  leader: EtcdClient,
  atLeast: number,
): Promise<EtcdClient> {
  const limits = { deadlineMs: questionMs };
  const check = async (node: string): Promise<EtcdClient> => {
    const client = await connect(node, AbortSignal.timeout(callMs));
    // A linearizable read returns once the member has applied everything that was committed before it.
    await client.readKey('moult', 'linearizable', limits);
    const { leaderId, memberId, learner, errors, revision } = await client.status(limits);
    if (leaderId !== memberId && !learner && errors.length === 0 && revision >= atLeast) return client;
    throw new Error(`${node} is no follower that has the revision`);
  };
  return Promise.any(nodes.map(check)).catch(() => leader);
}
