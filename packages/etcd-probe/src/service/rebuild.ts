import type { Rebuild, RebuildContext } from '@moult/service';
import { z } from 'zod';
import { openFirstReachableTransport, loginOf } from '../access/reach.js';
import { askFor, type Caller } from '../client/ask.js';
import { type ListedMember, listMembers } from '../client/members.js';

/** The deadline of a membership change, which waits for the quorum and may need a login first (ms). */
const deadlineMs = 8_000;

/** Replaces a member as etcd's guide to runtime reconfiguration does: remove the old one, then add a new one at the same address. */
export const etcdRebuild: Rebuild = {
  // A rebuild needs all other members up, because etcd's strict-reconfig-check refuses to add a member while another is disconnected.
  needs: 'all',
  remove: async (context) => {
    const caller = await openCaller(context);
    const old = await findMember(caller, context);
    // Skip a member that has never started: it is the new member from an earlier attempt.
    if (old !== undefined && old.name !== null) await changeMember(caller, 'remove', { ID: old.id });
  },
  clear: ['etcd'],
  // Create a dummy WAL file, because the image's start script joins the existing cluster only if it finds one, at any depth. etcd itself
  // ignores the file and replaces the directory.
  create: ['founded', 'etcd/member/wal/rebuild/join.wal'],
  copy: ['auto-compact'],
  add: (context) => addMember(context, { isLearner: false }),
};

/** Registers the node's member, unless it is registered and waits for its first start. */
export async function addMember(
  context: RebuildContext,
  role: { readonly isLearner: boolean },
): Promise<void> {
  const caller = await openCaller(context);
  if ((await findMember(caller, context))?.name === null) return;
  await changeMember(caller, 'add', { peerURLs: [peerUrl(context)], ...role });
}

/** Finds the node's member by its address, because it has no name before its first start. */
export async function findMember(caller: Caller, context: RebuildContext): Promise<ListedMember | undefined> {
  return (await listMembers(caller, {})).find(({ peerUrls }) => peerUrls.includes(peerUrl(context)));
}

/** Sends one membership change. */
export async function changeMember(
  caller: Caller,
  change: 'add' | 'promote' | 'remove',
  body: Readonly<Record<string, unknown>>,
): Promise<void> {
  await askFor(caller, { path: `/v3/cluster/member/${change}`, body }, z.object({}));
}

function peerUrl({ node }: RebuildContext): string {
  return `https://${node.serviceAddress}:2380`;
}

/** A caller of the first reachable one of `nodes`, by default the other members. */
export async function openCaller({ connection }: RebuildContext, nodes?: readonly string[]): Promise<Caller> {
  return {
    transport: await openFirstReachableTransport(connection, nodes),
    login: loginOf(connection),
    deadlineMs,
  };
}
