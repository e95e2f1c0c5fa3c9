import { createCertificateResize } from '@moult/member-probe/internal/certificates';
import { defaultSettings } from '@moult/rolling-upgrade/internal';
import type { RebuildContext, Resize } from '@moult/service';
import { memberOf } from '../client/connect.js';
import { connectToPrimary } from '../client/primary.js';
import { positionMs, readReplicaSet, votersOf } from '../client/replica-set.js';
import { dropMember } from './member-settings.js';
import { rebuild, reconfigure, setMember } from './rebuild.js';

/** Adds each member without a vote, so that majority writes never wait for its initial sync. */
export const resize: Resize = {
  ...createCertificateResize(['server']),
  clients:
    'Running drivers discover the members. Update their connection strings, so that they can start through any member.',
  files: rebuild,
  add: (context) => setMember(context, { votes: 0, priority: 0 }),
  promote: async (context) => {
    await requireCaughtUp(context);
    await setMember(context, { votes: 1, priority: 1 });
  },
  remove: (context) => reconfigure(context, dropMember),
};

/** Safety rule: MongoDB would give a vote to a member in any state. */
async function requireCaughtUp({ connection, node }: RebuildContext): Promise<void> {
  const limits = { deadlineMs: 3_000 };
  const primary = await readReplicaSet(await connectToPrimary(connection, 'moult', [node.name]), limits);
  // A repeated call must succeed. On an idle cluster, the promotion's own oplog entry makes the member seem far behind for a moment.
  if (votersOf(primary).includes(node.name)) return;
  const { state, appliedIndex } = await readReplicaSet(memberOf(connection, node.name), limits);
  const isBehind = primary.appliedIndex - appliedIndex > defaultSettings.maxLag;
  const seconds = Math.round(((primary.appliedIndex - appliedIndex) * positionMs) / 1_000);
  if (isBehind || !['PRIMARY', 'SECONDARY'].includes(state))
    throw new Error(`${node.name} has not caught up: its state is ${state}, ${String(seconds)} s behind`);
}
