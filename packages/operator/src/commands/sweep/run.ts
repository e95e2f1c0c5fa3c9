import { dirname, join } from 'node:path';
import { adoptedEnvironment, listResources, listKeptSnapshots, removeResource } from '@moult/aws/internal';
import { type SessionOptions, openAccountSession } from '../../provisioned/session/open-session.js';
import { findClusterRoles, unplacedLines } from '../../provisioned/stack/cluster-roles.js';
import { type RemovalTarget, removeEnvironment } from '../destroy/remove-environment.js';
import { clusterId, recordsOf, type AccountSession } from '../../provisioned/session/cluster-session.js';
import { observeCurrentRun, runUnderWay } from '../../state/current-run.js';
import {
  describeLocalSnapshot,
  hasExpired,
  listLocalSnapshots,
  listFolder,
  removeLocalSnapshots,
} from '../../rollout/local-snapshots.js';
import { prunableSnapshots } from '../../rollout/prunable-snapshots.js';
import type { ExpiredEnvironment } from '../results.js';
import type { CommandRequest } from './index.js';

/** An environment that a sweep found. */
export interface SweptEnvironment extends ExpiredEnvironment {
  readonly count: number;
}

/** Finds the throwaway environments in which every resource has an expiry time that has passed. Pure. */
export function expiredEnvironments(
  resources: readonly { readonly environment: string; readonly expires: string | undefined }[],
  now: Date,
): readonly SweptEnvironment[] {
  const environments = [...new Set(resources.map(({ environment }) => environment))];
  return environments.flatMap((environment) => {
    const own = resources.filter((one) => one.environment === environment);
    const ends = own.map(({ expires }) => Date.parse(expires ?? ''));
    // A missing or unparsable expiry time means that the environment is permanent.
    if (ends.some((end) => Number.isNaN(end))) return [];
    const last = Math.max(...ends);
    return last < now.getTime()
      ? [{ environment, expires: new Date(last).toISOString(), count: own.length }]
      : [];
  });
}

/** Removes every expired throwaway environment. */
export async function sweep(
  parts: Omit<RemovalTarget, 'environment' | 'cluster'> & { readonly now: Date; readonly dryRun: boolean },
): Promise<readonly SweptEnvironment[]> {
  const { clients, say, now, dryRun } = parts;
  // Only this region's IAM roles are considered, because the other resources of environments in other regions are not visible here.
  const { own, unplaced } = await findClusterRoles(clients, { environment: null, cluster: null });
  const resources = [...(await listResources(clients.ec2Reads, null)), ...own];
  for (const line of unplacedLines(unplaced)) say(line);
  const found = expiredEnvironments(resources, now);
  for (const { environment, expires, count } of found) {
    say(
      `${environment} expired at ${expires}: ${String(count)} resources ${dryRun ? 'would be' : 'are'} removed`,
    );
    if (!dryRun) await removeEnvironment({ ...parts, environment, cluster: null });
  }
  if (found.length === 0) say('no throwaway environment has expired');
  return found;
}

/** Removes expired throwaway environments, volume snapshots, and service snapshots saved on this machine. */
export async function runInAccount(
  parts: SessionOptions,
  { dryRun = false }: CommandRequest,
): Promise<readonly SweptEnvironment[]> {
  await using session = await openAccountSession(parts);
  const { clients, stateBucket, interrupts, say } = session;
  const found = await sweep({
    clients,
    stateBucket,
    say,
    now: session.now(),
    dryRun,
    signal: interrupts.first,
  });
  await pruneSnapshots(session, { dryRun });
  await pruneLocalSnapshots(session, { dryRun, swept: found.map(({ environment }) => environment) });
  return found;
}

/** Removes the expired volume snapshots of the clusters with this name in every environment, or only lists them. */
export async function pruneSnapshots(
  session: AccountSession,
  { dryRun }: { readonly dryRun: boolean },
): Promise<void> {
  const { clients, say } = session;
  const all = await listKeptSnapshots(clients.ec2Reads, {
    environment: null,
    cluster: clusterId(session).cluster,
  });
  const old = prunableSnapshots(all, session.now().getTime(), new Set());
  const environments = [...new Set(old.map(({ environment }) => environment))];
  const plans = await Promise.all(environments.map((environment) => planUnderWay(session, environment)));
  for (const { id, node, environment } of prunableSnapshots(
    old,
    session.now().getTime(),
    new Set(plans.flat()),
  )) {
    say(`snapshot ${id} of ${environment}/${node} has expired${dryRun ? ' and would be removed' : ''}`);
    if (!dryRun) await removeResource(clients.ec2, { kind: 'snapshot', id });
  }
}

/** Removes this machine's expired snapshots of every cluster, and all snapshots of the `swept` environments, or only lists them. */
export async function pruneLocalSnapshots(
  session: AccountSession,
  { dryRun, swept }: { readonly dryRun: boolean; readonly swept: readonly string[] },
): Promise<void> {
  const home = dirname(dirname(session.folder));
  for (const environment of await listFolder(home))
    for (const cluster of await listFolder(join(home, environment))) {
      const all = await listLocalSnapshots(join(home, environment, cluster));
      const old = all.filter((one) => hasExpired(one, session.now().getTime()));
      // Safety rule: snapshots get their expiry date only when their run ends, so undated ones are kept while a run may be unfinished.
      const isHeld =
        old.some(({ kind }) => kind === 'undated') && (await mayBeRunning(session, environment, cluster));
      const going = swept.includes(environment)
        ? all
        : old.filter(({ kind }) => !isHeld || kind !== 'undated');
      for (const one of going)
        session.say(
          `local snapshot ${describeLocalSnapshot(one)} has expired${dryRun ? ' and would be removed' : ''}`,
        );
      if (!dryRun) await removeLocalSnapshots(going);
    }
}

/**
 * Whether a cluster may have an unfinished run. It assumes so if the records cannot be read: an adopted cluster's may be in another bucket,
 * and the IAM policy may cover only one cluster.
 */
function mayBeRunning(session: AccountSession, environment: string, cluster: string): Promise<boolean> {
  if (environment === adoptedEnvironment) return Promise.resolve(true);
  return planUnderWay({ ...session, config: { ...session.config, cluster } }, environment).then(
    (plans) => plans.length > 0,
    () => true,
  );
}

async function planUnderWay(session: AccountSession, environment: string): Promise<readonly string[]> {
  const seen = await observeCurrentRun(recordsOf({ ...session, config: { ...session.config, environment } }));
  const { plan } = seen.progress;
  return runUnderWay(seen) === null || plan === null ? [] : [plan.hash];
}
