import { createCertificateResize } from '@moult/member-probe/internal/certificates';
import type { RebuildContext, Resize } from '@moult/service';
import { connectToEtcd } from '../access/reach.js';
import type { Caller } from '../client/ask.js';
import { transferLeader } from '../client/members.js';
import { addMember, openCaller, changeMember, etcdRebuild, findMember } from './rebuild.js';

/** Adds each member as a learner, which etcd promotes only once it has caught up. */
export const etcdResize: Resize = {
  ...createCertificateResize(['peer', 'server']),
  clients: 'Clients that list the members’ addresses need the new list of endpoints.',
  files: etcdRebuild,
  add: async (context) => {
    // The member of an earlier attempt cannot start again without its data.
    await etcdRebuild.remove(context);
    await addMember(context, { isLearner: true });
  },
  promote: async (context) => {
    const leader = await findLeader(context, context.connection.nodes);
    const member = await findMember(leader ?? (await openCaller(context)), context);
    if (member === undefined) throw new Error(`${context.node.name} is not a member`);
    if (!member.learner) return;
    // A follower would forward the request, and older versions then drop its token.
    if (leader === null) throw new Error('no member reports being the leader');
    await changeMember(leader, 'promote', { ID: member.id });
  },
  remove: async (context) => {
    const leader = await findLeader(context, context.connection.nodes);
    if (leader === null) return handOver(context);
    const member = await findMember(leader, context);
    if (member !== undefined) await changeMember(leader, 'remove', { ID: member.id });
  },
};

/** A caller of the leader, if that is one of these nodes. */
function findLeader(context: RebuildContext, nodes: readonly string[]): Promise<Caller | null> {
  const claims = nodes.map(async (node) => {
    const { leaderId, memberId } = await (await connectToEtcd(context.connection, node)).status();
    if (leaderId !== memberId) throw new Error('not the leader');
    return openCaller(context, [node]);
  });
  return Promise.any(claims).catch(() => null);
}

/** Moves leadership off the leaving member, which saves an election. Under Patroni, the run has moved only PostgreSQL's. */
async function handOver(context: RebuildContext): Promise<never> {
  const { connection, node } = context;
  const leaving = await findLeader(context, [node.name]);
  if (leaving !== null) {
    const others = connection.nodes.map(async (other) => (await connectToEtcd(connection, other)).status());
    await transferLeader(leaving, (await Promise.any(others)).memberId, {});
  }
  throw new Error('no other member is the leader of etcd yet');
}
