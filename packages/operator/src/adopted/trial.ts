import {
  type AdoptedNode,
  listResources,
  longestSnapshotMs,
  type Pins,
  removeResource,
  type RootSessionSource,
  tagKeys,
  trialEnvironment,
  type TrialRequest,
} from '@moult/aws/internal';
import type { Image } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { pollForLastAnswer } from '../account/last-answer.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';
import { openMachineSessions } from './machine-sessions.js';
import { withAdoptedLease } from './with-adopted-lease.js';

/** After this time (ms), `moult sweep` may remove a trial instance that a killed command left behind. */
const lifeMs = 2 * 3_600_000;

/** Deadline for a trial instance's result (ms). */
const resultDeadlineMs = 300_000;

/** Runs an image's trial boots under a lease, because two concurrent trials would terminate each other's instance. */
export function withTrialLease<Value>(
  account: Account,
  cluster: AdoptedCluster,
  work: (leased: Account) => Promise<Value>,
): Promise<Value> {
  return withAdoptedLease(account, { cluster, command: 'read', lease: 'check-image.json' }, work);
}

/** The node whose instance type, subnet and user data a trial instance gets. */
export function modelNode({ name, nodes: [node] }: AdoptedCluster): AdoptedNode {
  if (node === undefined) throw new Error(`${name} has no node`);
  return node;
}

/**
 * Runs `work`, which boots an image on a trial instance. Removes the resources of an earlier, killed trial first, and its own afterwards.
 * Call it under {@link withTrialLease}.
 */
export async function withTrial<Value>(
  account: Account,
  { cluster, image }: { readonly cluster: AdoptedCluster; readonly image: Image },
  work: (request: TrialRequest) => Promise<Value>,
): Promise<Value> {
  const { clients, say, interrupts } = account;
  const environment = trialEnvironment(cluster.name);
  const remove = async (): Promise<void> => {
    for (const resource of await listResources(clients.ec2Reads, environment))
      await removeResource(clients.ec2, resource);
  };
  const tagsFor = (ms: number): TrialRequest['tags'] => ({
    Name: `check of ${image.name}`,
    [tagKeys.environment]: environment,
    [tagKeys.expires]: new Date(account.now().getTime() + ms).toISOString(),
  });
  await remove();
  try {
    return await work({
      ec2: clients.ec2,
      ec2Reads: clients.ec2Reads,
      node: modelNode(cluster),
      image: image.id,
      tags: tagsFor(longestSnapshotMs + lifeMs),
      machineTags: () => tagsFor(lifeMs),
      reachedAt: cluster.login.reachedAt,
      signal: interrupts.first,
      say,
    });
  } catch (error) {
    throw interrupts.first.aborted
      ? CommandFailed.of('interrupted', 130, 'Stopped; the trial machine is removed.')
      : error;
  } finally {
    await remove();
  }
}

/** Repeats a check on a trial instance until it has a result or times out. `wasReached`: whether any SSH login succeeded. */
export async function pollTrial<Answer extends { readonly kind: string }>(
  account: Account,
  cluster: AdoptedCluster,
  check: (sessions: RootSessionSource) => Promise<Answer>,
): Promise<{ readonly answer: Answer; readonly wasReached: boolean }> {
  // A trial instance's SSH host keys are read from its console, and are not stored.
  const nothingKept: Pins = { keysOf: () => Promise.resolve(null), pin: (_, keys) => Promise.resolve(keys) };
  await using sshPool = await openMachineSessions(account, cluster, nothingKept);
  const seen = { wasReached: false };
  const sessions: RootSessionSource = {
    open: async (instance, limitMs) => {
      const session = await sshPool.open(instance, limitMs);
      seen.wasReached = true;
      return session;
    },
    drop: (instance) => sshPool.drop(instance),
  };
  const answer = await pollForLastAnswer(
    () => check(sessions),
    ({ kind }) => kind !== 'again' && kind !== 'unknown',
    { what: cluster.unit, everyMs: 2_000, deadlineMs: resultDeadlineMs, signal: account.interrupts.first },
  );
  return { answer, ...seen };
}
