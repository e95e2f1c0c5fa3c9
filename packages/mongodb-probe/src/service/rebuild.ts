import { isDeepStrictEqual } from 'node:util';
import type { Rebuild, RebuildContext } from '@moult/service';
import { acknowledged } from '../client/member.js';
import { connectToPrimary } from '../client/primary.js';
import {
  configReply,
  type Member,
  type MemberSettings,
  putMember,
  suspendMember,
} from './member-settings.js';

/** The deadline of a reconfiguration, which waits for a majority (ms). */
const limits = { deadlineMs: 8_000 };

/**
 * Rebuilds a member by removing it from the replica set and adding it again. A newly added member has no vote until its initial sync is
 * complete. One that was merely emptied would vote at once, without the writes that it had acknowledged.
 */
export const rebuild: Rebuild = {
  needs: 'quorum',
  remove: (context) => reconfigure(context, suspendMember),
  clear: ['mongodb'],
  create: ['founded', 'resync'],
  add: (context) => setMember(context, {}),
};

/** Adds the node's member with these settings, or changes them if it exists. */
export function setMember(context: RebuildContext, settings: MemberSettings): Promise<void> {
  return reconfigure(context, (members, node) => putMember(members, node, settings));
}

/** Changes the members of the replica set through its primary, unless they would stay the same. */
export async function reconfigure(
  { connection, node }: RebuildContext,
  change: (members: readonly Member[], node: RebuildContext['node']) => readonly Member[],
): Promise<void> {
  const primary = await connectToPrimary(connection, 'admin', [node.name]);
  const { config } = await primary.run({ send: { replSetGetConfig: 1 }, reply: configReply }, limits);
  const members = change(config.members, node);
  if (isDeepStrictEqual(members, config.members)) return;
  const next = { ...config, version: config.version + 1, members };
  await primary.run({ send: { replSetReconfig: next }, reply: acknowledged }, limits);
}
