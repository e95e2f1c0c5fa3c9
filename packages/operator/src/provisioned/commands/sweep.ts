import { listResources } from '@moult/aws';
import { type SessionOptions, openAccountSession } from '../session/open-session.js';
import type { ExitCode } from '@moult/service';
import { pruneSnapshots } from '../rollout/kept-snapshots.js';
import { findClusterRoles, unplacedLines } from '../stack/cluster-roles.js';
import { type RemovalTarget, removeEnvironment } from './remove-environment.js';

/** An environment that a sweep found. */
export interface SweptEnvironment {
  readonly environment: string;
  /** ISO 8601. */
  readonly expires: string;
  readonly things: number;
}

/** Judges which throwaway environments have expired: all of its things say so, and none says nothing. Pure. */
export function expiredEnvironments(
  things: readonly { readonly environment: string; readonly expires: string | undefined }[],
  now: Date,
): readonly SweptEnvironment[] {
  const environments = [...new Set(things.map(({ environment }) => environment))];
  return environments.flatMap((environment) => {
    const own = things.filter((one) => one.environment === environment);
    const ends = own.map(({ expires }) => Date.parse(expires ?? ''));
    // Without an end, or with one that nobody can read, it is to last.
    if (ends.some((end) => Number.isNaN(end))) return [];
    const last = Math.max(...ends);
    return last < now.getTime()
      ? [{ environment, expires: new Date(last).toISOString(), things: own.length }]
      : [];
  });
}

/** Removes every throwaway environment whose time is over. */
export async function sweep(
  parts: Omit<RemovalTarget, 'environment' | 'cluster'> & { readonly now: Date; readonly dryRun: boolean },
): Promise<readonly SweptEnvironment[]> {
  const { clients, say, now, dryRun } = parts;
  // A role of another region belongs to an environment there, whose things are not seen from here.
  const { own, unplaced } = await findClusterRoles(clients, { environment: null, cluster: null });
  const things = [...(await listResources(clients.ec2Reads, null)), ...own];
  for (const line of unplacedLines(unplaced)) say(line);
  const found = expiredEnvironments(things, now);
  for (const { environment, expires, things: count } of found) {
    say(
      `${environment} expired at ${expires}: ${String(count)} resources ${dryRun ? 'would be' : 'are'} removed`,
    );
    if (!dryRun) await removeEnvironment({ ...parts, environment, cluster: null });
  }
  if (found.length === 0) say('no throwaway environment has expired');
  return found;
}

/** What of a sweep is up to whoever asks for it. */
interface SweepRequest {
  /** Only says what would be removed. */
  readonly dryRun: boolean;
  readonly answer: (found: readonly SweptEnvironment[]) => void;
}

/** Removes what throwaway environments have left behind, and the volume snapshots of upgrades that are kept no longer. */
export async function sweepAll(parts: SessionOptions, { dryRun, answer }: SweepRequest): Promise<ExitCode> {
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
  answer(found);
  return 0;
}
