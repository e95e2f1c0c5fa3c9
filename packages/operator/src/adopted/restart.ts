import { readCredentialsExpiry } from '@moult/aws/internal';
import type { Observation } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { requireEnoughConnections } from '../account/connection-limit.js';
import type { ManagedCluster, PlannedRollout, Target } from '../rollout/managed-cluster.js';
import { neededMs } from '../rollout/observe-until-healthy.js';
import { buildRestartRelease, type Restart, restartCluster } from '../rollout/restart.js';
import type { AdoptedSession } from './adopted-session.js';
import { adoptedDeployment } from './adopted-target.js';
import { nodesOf, observeAdopted, refuseDamage, refuseUnreachable } from './observe-adopted.js';
import { loadKnownRoots, rememberRoots } from './remembered-roots.js';
import { inspectForRestart } from './restart-blockers.js';
import { storeScript } from './restart-script.js';
import { findingLines, obstacleReasons } from './survey/finding.js';

/** A restart of an adopted cluster, which may run a script. */
export interface AdoptedRestart extends Restart {
  /** The text of the script whose digest the options have. */
  readonly script?: string | undefined;
  /** The reason for running the script in an environment that requires a rehearsal. */
  readonly skipRehearsal?: string | undefined;
}

/** Restarts or reboots the nodes of an adopted cluster, whatever their disks and their image. */
export function restartAdopted(
  managed: ManagedCluster,
  session: AdoptedSession,
  asked: AdoptedRestart,
): Promise<void> {
  const { account, cluster } = session;
  return restartCluster(managed, asked, {
    nodes: cluster.nodes,
    openTarget: (_, nodes) => Promise.resolve(createTarget(session, { ...asked, nodes })),
    beforeRun: async () => {
      // This run's journal supersedes that of the last upgrade, which a later rollback needs.
      await rememberRoots(account, cluster, managed.last.progress);
      if (asked.script !== undefined) await storeScript(account, cluster, asked.script);
    },
  });
}

function createTarget(session: AdoptedSession, asked: AdoptedRestart): Target {
  const { account, cluster, opened } = session;
  const status = account.hints.other('status');
  return {
    status,
    observe: async ({ last, maxObservations }) => {
      requireEnoughConnections(account.via, cluster.nodes.length, 0);
      const seen = await observeAdopted(session, maxObservations);
      // Members that are all stopped can be started, whereas unreachable instances need another route.
      if (!seen.guests.some(({ answer }) => answer.kind === 'answered' && answer.service === 'stopped'))
        refuseUnreachable(account, seen);
      const observation = await addFindings(session, asked, seen);
      const own = { cluster: cluster.name, nodes: nodesOf(cluster), settings: account.settings };
      const release = buildRestartRelease(own, asked, observation);
      const roots = await loadKnownRoots(account, cluster.name, last.progress);
      return { release, observation, roots, rules: opened.rules(seen.service, release.serviceVersion) };
    },
    checkPlan: (planned) => Promise.try(refuseUnsafeChange, session, asked, planned),
    advise: () => Promise.resolve({ sentences: [], next: status }),
    deployment: adoptedDeployment(session),
  };
}

/**
 * Adds the warnings about the nodes, and the credentials' expiry, to an observation.
 * @throws {CommandFailed} (4) with the blockers of this restart.
 */
async function addFindings(
  session: AdoptedSession,
  asked: AdoptedRestart,
  seen: Observation,
): Promise<Observation> {
  const [findings, credentialsEnd] = await Promise.all([
    inspectForRestart(session, asked.nodes, asked.options),
    readCredentialsExpiry(session.account.clients.ec2Reads, { now: seen.at, neededMs }),
  ]);
  const blockers = findings.filter(({ kind }) => kind === 'refused');
  if (blockers.length > 0) throw CommandFailed.of(obstacleReasons(blockers), 4, findingLines(blockers));
  const cautions = [
    ...findings.map(({ node, says, next = '' }) => `${node ?? session.cluster.name}: ${says} ${next}`),
    ...(asked.skipRehearsal === undefined
      ? []
      : [`This change was not rehearsed. Reason: ${asked.skipRehearsal}`]),
    ...(seen.service.cautions ?? []),
  ];
  return { ...seen, cloud: { ...seen.cloud, credentialsEnd }, service: { ...seen.service, cautions } };
}

/** A restart with a script or a named version is an upgrade by other means, so the rules of the environment apply. They delay no repair. */
function refuseUnsafeChange(
  session: AdoptedSession,
  { serviceVersion, skipRehearsal }: AdoptedRestart,
  planned: PlannedRollout,
): void {
  if (serviceVersion === undefined || planned.kind !== 'planned' || planned.plan.intent === 'heal') return;
  refuseDamage(session, planned);
  const { account, cluster } = session;
  if (account.requiresRehearsal === true && skipRehearsal === undefined)
    throw CommandFailed.of(
      'not-rehearsed',
      4,
      `${cluster.name} requires a rehearsal, and a change in place never counts as rehearsed. To run it anyway, add --skip-rehearsal with your reason.`,
    );
}
