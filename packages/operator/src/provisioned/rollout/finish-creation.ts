import { clusterInstances, withdrawInitialise } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import { type ClusterSession, clusterId } from '../session/cluster-session.js';
import { CommandFailed } from '@moult/service';
import { openObservedCluster } from './open-run.js';
import type { ObservedCluster } from '../engine/open-cluster.js';
import { accessPlace, allowedOperatorSecrets } from '../stack/cluster-secrets.js';
import { restoreSharedSecret } from './restore-shared-secret.js';
import { type ClusterSummary, observeForSummary, saySummary, summarise } from './summary.js';
import { type ClusterValues, clusterValues } from '../../rollout/members.js';
import { type Patience, readUntilThere, writeUntilTaken } from './trial-value.js';

/** The cluster stands: nobody may format or found any more, and a value goes through every member. */
export async function finishCreation(
  session: ClusterSession,
  description: ClusterDescription,
): Promise<ClusterSummary> {
  await withdraw(session);
  await using opened = await openObservedCluster(session, description);
  const refusal = await demandLogin(session, description, opened);
  if (refusal !== null) throw CommandFailed.of('access-refused', 3, refusal, session.typed.other('status'));
  // Made before the first machine: on volumes that were kept, members may have another one.
  await restoreSharedSecret(session, description);
  // Before a value is written: a look opens the SSH sessions of all members side by side.
  const seen = await observeForSummary(session, description, opened);
  const summary = await summarise(session, description, seen);
  const { service } = session.release;
  if (service.keyValue !== undefined) {
    const patience = { clock: opened.eyes.clock, stop: session.interrupts.first };
    await smokeTest(session, clusterValues(service, opened.reach), patience);
  }
  saySummary(session, summary);
  return summary;
}

/** After an upgrade: turns authentication on if the cluster was created to require it, and prints the members. */
export async function finishUpgrade(session: ClusterSession, description: ClusterDescription): Promise<void> {
  await using opened = await openObservedCluster(session, description);
  // A refusal does not undo the upgrade. The summary comes afterwards, because it says how to log in.
  const refusal = await demandLogin(session, description, opened);
  if (refusal !== null) session.say(refusal);
  const seen = await observeForSummary(session, description, opened);
  saySummary(session, await summarise(session, description, seen));
}

async function smokeTest(
  { holder, say, typed }: Pick<ClusterSession, 'holder' | 'say' | 'typed'>,
  members: ClusterValues,
  patience: Patience,
): Promise<void> {
  const values = new Map([['moult/created', `written by ${holder}`]]);
  await writeUntilTaken(members, values, patience);
  const unread = await readUntilThere(members, values, patience);
  if (unread.length > 0) {
    const because = `A written value cannot be read back: ${unread.join(', ')}.`;
    throw CommandFailed.of('value-not-readable', 3, because, typed.other('status'));
  }
  say('a value was written and read on every member');
}

/**
 * Members of a cluster that was created so ask everybody for a login from now on, and people have one of their own. Gives why not, or null.
 */
async function demandLogin(
  session: ClusterSession,
  description: ClusterDescription,
  { reach }: ObservedCluster,
): Promise<string | null> {
  const { access } = session.release.service;
  // Whoever may not read what only operators may has not created the cluster so.
  if (access === undefined || (await allowedOperatorSecrets(session)) === undefined) return null;
  const enabled = await access.enable(accessPlace(session, description, reach), 'if-wanted');
  if (enabled.kind === 'refused') return enabled.because;
  if (enabled.kind === 'enabled') session.say('members now require a login');
  return null;
}

async function withdraw(session: ClusterSession): Promise<void> {
  const { clients } = session;
  const instances = await clusterInstances(clients.ec2Reads, clusterId(session));
  const ids = instances.map(({ id }) => id);
  await withdrawInitialise({ ec2: clients.ec2, now: Date.now }, ids, { notAfter: Date.now() + 20_000 });
}
