import { type KeptSnapshot, keptSnapshots, removeResource } from '@moult/aws';
import { dateText, errorMessage } from '@moult/rolling-upgrade';
import { prunableSnapshots } from '../../rollout/prunable-snapshots.js';
import { type ClusterSession, clusterId, recordsOf } from '../session/cluster-session.js';
import { currentRun, runUnderWay } from '../../rollout/current-run.js';

/** Says which volume snapshots of a plan are kept, and until when: they are the way back once a new version has written. */
export async function reportKeptSnapshots(session: ClusterSession, plan: string): Promise<void> {
  const all = await keptSnapshots(session.clients.ec2Reads, clusterId(session)).catch((error: unknown) => {
    session.say(`the kept snapshots cannot be listed: ${errorMessage(error)}`);
    return [];
  });
  const line = keptLine(
    all.filter((one) => one.plan === plan),
    session.typed.other('sweep'),
  );
  if (line !== null) session.say(line);
}

/** Null where none was taken. Pure. */
export function keptLine(snapshots: readonly KeptSnapshot[], sweep: string): string | null {
  if (snapshots.length === 0) return null;
  const named = snapshots.map(({ node, id }) => `${node} ${id}`).sort();
  const ends = snapshots.flatMap(({ keepUntil }) => keepUntil ?? []);
  const until = ends.length === 0 ? '' : ` until ${dateText(Math.min(...ends))}`;
  return `volume snapshots from before are kept${until}: ${named.join(', ')}; after that ${sweep} removes them`;
}

/** Removes the volume snapshots whose time is over, of this release's service in every environment; or only says which. */
export async function pruneSnapshots(
  session: ClusterSession,
  { dryRun }: { readonly dryRun: boolean },
): Promise<void> {
  const { clients, say } = session;
  const all = await keptSnapshots(clients.ec2Reads, {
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

async function planUnderWay(session: ClusterSession, environment: string): Promise<readonly string[]> {
  const seen = await currentRun(recordsOf({ ...session, config: { ...session.config, environment } }));
  const { plan } = seen.progress;
  return runUnderWay(seen) === null || plan === null ? [] : [plan.hash];
}
