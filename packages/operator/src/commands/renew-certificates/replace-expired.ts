import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { dateText, errorMessage, type Observation } from '@moult/rolling-upgrade/internal';
import { type CertificateSupport, type ClusterConnection, CommandFailed } from '@moult/service';
import { readGrants } from '../access/run.js';
import { observeUntilHealthy, isWaitedFor } from '../../rollout/observe-until-healthy.js';
import { nodesOf } from '../../provisioned/engine/release-of.js';
import { updateOutputs } from '../../provisioned/rollout/update-outputs.js';
import { readExpiry } from '../../provisioned/rollout/expired-certificates.js';
import { openObservedCluster } from '../../provisioned/rollout/open-run.js';
import { openSsh } from '../../provisioned/rollout/open-ssh.js';
import {
  readCurrentStackState,
  recordsOf,
  secretsOf,
  type AccountSession,
  type ClusterSession,
} from '../../provisioned/session/cluster-session.js';
import { openAllowedOperatorSecrets } from '../../provisioned/session/cluster-secrets.js';
import { renewalUnderWay } from '../../state/reread.js';
import { isSettled, readSecretsNote, writeSecretsNote } from '../../state/secrets-note.js';
import { admitSession } from '../../provisioned/session/admit-session.js';
import { type LeasedSession, withClusterLease } from '../../provisioned/stack/with-cluster-lease.js';

/** The deadline of a script (ms). It exceeds the longest stop timeout of a unit, which is five minutes. */
const scriptMs = 420_000;

/** How often members are observed, at least a second apart, after one restart and after the last, which may need a failover. */
const [observationsBetween, observationsAfter] = [30, 120];

/**
 * Replaces expired certificates, and restarts the members on their instances and data. Running it again resumes it. Returns false if nothing has expired.
 */
export async function replaceExpired(given: ClusterSession): Promise<boolean> {
  const { release, say, hints } = given;
  const support = release.service.provisioning?.certificates;
  if (support === undefined || (await findStep(given)) === null) return false;
  const session = await admitSession(given, 'replace-expired');
  const stack = (await readCurrentStackState(session))?.description ?? null;
  if (stack === null) return false;
  await openSsh(session);
  const isHealthy = await withClusterLease(session, async (leased) => {
    if ((await findStep(leased.session)) === 'reissue') await reissue(leased.session, stack, support);
    await updateOutputs(leased.session, stack);
    return await restartMembers(leased, stack, support);
  });
  say(
    (await readGrants(session)).length === 0
      ? `Give every application the new ca.pem, from the SSM parameter ${secretsOf(session).nodes.path}-outputs/authority.`
      : `Issue new credentials to each application: ${hints.other('access', 'issue NAME').text}`,
  );
  if (!isHealthy)
    throw CommandFailed.of(
      'member-unhealthy',
      3,
      'The certificates are replaced, but not every member is healthy.',
      hints.other('status'),
    );
  say('done: the expired certificates are replaced');
  return true;
}

async function findStep(session: AccountSession): Promise<'reissue' | 'restart' | null> {
  const { expired } = await readSecretsNote(recordsOf(session));
  return expired ?? ((await readExpiry(session)) === null ? null : 'reissue');
}

/** Stores valid certificates. The edition of the secrets stays, because no instance needs replacing. */
async function reissue(
  session: ClusterSession,
  stack: ClusterDescription,
  support: CertificateSupport,
): Promise<void> {
  await using opened = await openObservedCluster(session, stack);
  const seen = await observeUntilHealthy(
    opened.observationPorts,
    { cluster: stack.cluster, nodes: nodesOf(stack) },
    2,
  );
  await confirmExpiry(session, opened.reach, listRunning(seen, stack));
  const [records, stores] = [recordsOf(session), secretsOf(session)];
  const operators = (): ReturnType<typeof openAllowedOperatorSecrets> => openAllowedOperatorSecrets(stores);
  const context = { description: stack, reach: opened.reach, operators, now: session.now().getTime() };
  let note = { ...(await readSecretsNote(records)), expired: 'reissue' as const };
  await writeSecretsNote(records, note);
  // An unfinished rotation is completed, because applications may already trust its CA, and its next stage would overwrite any other.
  const begun = renewalUnderWay(session.release.service, note);
  while (begun?.isOffline === true && !isSettled(note)) {
    const writing = note.writing ?? { to: begun.next(note.stage, 'forward') };
    await writeSecretsNote(records, { ...note, writing });
    await begun.write(stores.nodes, { from: note.stage, to: writing.to }, context);
    note = { ...note, stage: writing.to, writing: null };
  }
  if (begun?.isOffline !== true || (await readExpiry(session)) !== null)
    await support.reissue(stores.nodes, context);
  await writeSecretsNote(records, { ...note, expired: 'restart' });
  session.say('new certificates are stored');
}

/** Safety rule: the nodes' clocks must confirm the expiry. A wrong local clock would give a working cluster certificates that are not yet valid. */
async function confirmExpiry(
  session: AccountSession,
  reach: ClusterConnection,
  nodes: readonly string[],
): Promise<void> {
  const end = await readExpiry(session);
  const seconds = await runOnNodes(reach, nodes, 'date +%s');
  if (end === null || seconds.every((now) => Number(now) * 1_000 >= end)) return;
  const because = `The certificates expire on ${dateText(end)}, which has passed on this machine but not on every node. Correct the clocks.`;
  throw CommandFailed.of('invalid-input', 4, because);
}

/** Restarts the members, and returns whether they are healthy afterwards. */
async function restartMembers(
  { session, signals, still }: LeasedSession,
  stack: ClusterDescription,
  { units }: CertificateSupport,
): Promise<boolean> {
  await using opened = await openObservedCluster(session, stack);
  const release = { cluster: stack.cluster, nodes: nodesOf(stack) };
  const becomesHealthy = async (observations: number): Promise<boolean> =>
    !isWaitedFor(await observeUntilHealthy(opened.observationPorts, release, observations));
  const seen = await observeUntilHealthy(opened.observationPorts, release);
  const waiting = listRunning(seen, stack);
  let isHealthy = !isWaitedFor(seen);
  while (waiting.length > 0) {
    signals.leave.throwIfAborted();
    await still();
    // Members that still accept each other restart one at a time, and keep their quorum.
    const nodes = waiting.splice(0, isHealthy ? 1 : waiting.length);
    // Safety rule: `try-restart` never starts a member that a run or a restore has stopped. The deleted folder caches secrets.
    // A unit that fails to start shows as an unhealthy member. It may have lost its data, and every repair waits for this command to end.
    await runOnNodes(
      opened.reach,
      nodes,
      `rm -rf /run/moult/ahead\nsystemctl try-restart ${units.join(' ')} || true`,
    );
    session.say(`restarted ${nodes.join(', ')}`);
    if (waiting.length > 0) isHealthy = await becomesHealthy(observationsBetween);
  }
  const records = recordsOf(session);
  await writeSecretsNote(records, { ...(await readSecretsNote(records)), expired: undefined });
  return await becomesHealthy(observationsAfter);
}

/** The nodes whose data volume is attached to a running instance. Any other node loads the stored certificates when it starts. */
export function listRunning(
  { cloud: { volumes, instances } }: Observation,
  { nodes }: ClusterDescription,
): string[] {
  const running = instances.filter(({ state }) => state === 'running').map(({ id }) => id);
  const inUse = volumes.filter(
    ({ attachment }) => attachment.kind === 'attached' && running.includes(attachment.instance),
  );
  return nodes.filter(({ volumeId }) => inUse.some(({ id }) => id === volumeId)).map(({ name }) => name);
}

/** Runs a script on nodes in parallel, and returns their outputs. A failure is reported only when all have ended. */
async function runOnNodes(
  { run }: ClusterConnection,
  nodes: readonly string[],
  text: string,
): Promise<readonly string[]> {
  const ends = await Promise.allSettled(
    nodes.map(async (node) => run?.(node, { text, deadlineMs: scriptMs })),
  );
  return ends.map((end, at) => {
    if (end.status === 'fulfilled' && end.value?.code === 0) return end.value.stdout;
    const cause = end.status === 'rejected' ? errorMessage(end.reason) : end.value?.stderr.trim();
    const because = `Cannot restart ${nodes[at] ?? ''}: ${cause ?? ''}. Check your SSH access, then repeat the command. It skips instances that are stopped.`;
    throw CommandFailed.of('member-unhealthy', 3, because);
  });
}
