import type { Rebuild, RebuildContext } from '@moult/service';
import { z } from 'zod';
import { firstReachableTransport, loginOf } from '../access/reach.js';
import { askFor, type Caller } from '../client/ask.js';
import { memberList } from '../client/members.js';

/** The deadline of a membership change, which waits for the quorum and may need a login first (ms). */
const deadlineMs = 8_000;

/** Replaces a member as etcd's guide to runtime reconfiguration does: remove the old one, then add a new one at the same address. */
export const etcdRebuild: Rebuild = {
  // A rebuild needs all other members up, because etcd's strict-reconfig-check refuses to add a member while another is disconnected.
  needs: 'all',
  remove: async (context) => {
    const caller = await callerOf(context);
    const members = await memberList(caller, {});
    // Skip a member that has never started: it is the new member from an earlier attempt.
    const old = members.find(({ name, peerUrls }) => name !== null && peerUrls.includes(peerUrl(context)));
    if (old === undefined) return;
    await askFor(caller, { path: '/v3/cluster/member/remove', body: { ID: old.id } }, z.object({}));
  },
  clear: ['etcd'],
  // Create a dummy WAL file, because the image's start script joins the existing cluster only if it finds one, at any depth. etcd itself
  // ignores the file and replaces the directory.
  create: ['founded', 'etcd/member/wal/rebuild/join.wal'],
  copy: ['auto-compact'],
  add: async (context) => {
    const caller = await callerOf(context);
    const url = peerUrl(context);
    const listed = (await memberList(caller, {})).find(({ peerUrls }) => peerUrls.includes(url));
    if (listed?.name === null) return;
    await askFor(caller, { path: '/v3/cluster/member/add', body: { peerURLs: [url] } }, z.object({}));
  },
};

function peerUrl({ node }: RebuildContext): string {
  return `https://${node.serviceAddress}:2380`;
}

async function callerOf({ connection }: RebuildContext): Promise<Caller> {
  return { transport: await firstReachableTransport(connection), login: loginOf(connection), deadlineMs };
}
