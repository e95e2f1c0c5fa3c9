import { join } from 'node:path';
import { readCredentialsExpiry } from '@moult/aws/internal';
import { knownRoots, releaseSchema } from '@moult/rolling-upgrade';
import type { NodeSpec, Observation } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { requireEnoughConnections } from '../account/connection-limit.js';
import { isProduction } from '../definition/production.js';
import { runEnvironment } from '../rollout/report/environment.js';
import { refuseDamagingUpgrade } from '../rollout/damaging-version.js';
import { rulesForRun } from '../rollout/execute-run.js';
import { settleLocalSnapshots } from '../rollout/local-snapshots.js';
import type { Deployment, Target } from '../rollout/managed-cluster.js';
import { neededMs, observeUntilHealthy } from '../rollout/observe-until-healthy.js';
import { adviseIfBlocked } from '../rollout/recovery-command.js';
import { observeCurrentRun } from '../state/current-run.js';
import { adviseOnAdopted } from './adopted-advice.js';
import { refuseWithoutOldRoot, type RolloutTarget } from './choose-image.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';
import { mayLose } from '../rollout/state-at-risk.js';
import type { AdoptedSession } from './adopted-session.js';
import { findObstacles, findRevokedImage, refusingChangedUserData } from './find-obstacles.js';
import { findGroupBlockers } from './group-blockers.js';
import { pruneAdopted } from './old-snapshots.js';
import { refuseUnsavedFiles } from './refuse-unsaved-files.js';
import { loadKnownRoots } from './remembered-roots.js';
import { guardRestarts } from './restart-blockers.js';
import { removeScript } from './restart-script.js';
import { restoreLines, rollbackCautions } from './rollback-limits.js';
import { findingLines, obstacleReasons } from './survey/finding.js';
import { areAllNodesBack, suspendingBeforeStop, withGroupsSuspended } from './suspended-groups.js';
import { findVerifiable } from './verify-writes.js';
import { runRecordsOf } from './with-adopted-lease.js';

const strategy = 'replace-root-volume';

/** The rollout target of an adopted cluster. `settings` defaults to the command's engine settings. */
export function adoptedTarget(
  session: AdoptedSession,
  wanted: RolloutTarget,
  settings: object = session.account.settings,
): Target {
  const { account, cluster, opened } = session;
  const { image, nodeTargets = [] } = wanted;
  return {
    status: account.hints.other('status'),
    observe: async ({ intent, last, maxObservations }) => {
      requireEnoughConnections(account.via, cluster.nodes.length, intent === 'upgrade' ? 1 : 0);
      // Only an upgrade is checked for blockers such as unsafe user data. A rollback restores each node's old root volume, on which user
      // data has already run.
      if (intent === 'upgrade') await refuseObstacles(account, cluster);
      const seen = await observeAdopted(session, maxObservations);
      refuseUnreachable(account, seen);
      const credentialsEnd = await readCredentialsExpiry(account.clients.ec2Reads, {
        now: seen.at,
        neededMs,
      });
      const serviceVersion = wanted.serviceVersion ?? runningVersion(seen);
      const rules = opened.rules(seen.service, serviceVersion);
      const irreversible = intent === 'upgrade' ? rollbackCautions(seen.service, rules, serviceVersion) : [];
      const cautions = [
        ...irreversible,
        ...describeAcceptedImage(session, image),
        ...(seen.service.cautions ?? []),
      ];
      const service = { ...seen.service, cautions };
      const release = releaseSchema.parse({
        cluster: cluster.name,
        release: image.name,
        image,
        // The launch template is a placeholder, because Moult launches no instances for an adopted cluster.
        template: { id: 'none', version: 1 },
        serviceVersion,
        strategy,
        nodes: nodesOf(cluster),
        settings,
      });
      const observation = { ...seen, service, cloud: { ...seen.cloud, credentialsEnd } };
      const roots = await loadKnownRoots(account, cluster.name, last.progress);
      return { release, observation, rules, roots, nodeTargets };
    },
    checkPlan: (planned) => {
      if (planned.kind === 'planned' && planned.plan.intent === 'rollback')
        refuseWithoutOldRoot(planned.plan);
      if (planned.kind === 'planned') refuseUnsavedFiles(cluster, planned);
      // A cluster without a definition has no environment, so only its name can show that it is production.
      if (account.isProduction === true || isProduction({ environment: cluster.name }))
        refuseDamagingUpgrade(opened.service, planned);
      return Promise.resolve();
    },
    advise: async ({ last }, refusals) =>
      adviseIfBlocked(last, refusals) ?? {
        sentences: refusals.some(({ kind }) => kind === 'no-way-back')
          ? await restoreLines(account, cluster, last.progress.plan?.hash)
          : [],
        next: account.hints.other('status'),
      },
    deployment: adoptedDeployment(session),
  };
}

/** Executes, verifies and reports runs on the nodes of an adopted cluster. */
export function adoptedDeployment(session: AdoptedSession): Deployment {
  const { account, cluster, opened } = session;
  const allHealthy = async (): Promise<boolean> => {
    const { members } = await opened.observationPorts.driver.look(cluster.nodes.map(({ name }) => name));
    return members.every(({ answer }) => answer.kind === 'answered' && answer.healthy);
  };
  return {
    roleNames: opened.roleNames,
    verifiable: findVerifiable(session),
    execute: async (run, plan, work) => {
      const acceptsLoss = (name: string): boolean => mayLose(name, plan, session.acceptedLosses);
      const ports = opened.ports(run, rulesForRun(opened, plan), plan.settings.memberMs, acceptsLoss);
      const obstacles = async (of: Pick<AdoptedCluster, 'name' | 'nodes'>) => [
        ...(await findObstacles(account, of)),
        ...(await findRevokedImage(account, plan.image.id, ports.journal, of)),
        ...(await findGroupBlockers(account, cluster)),
      ];
      const checked = refusingChangedUserData(ports.guests, { intent: plan.intent, obstacles, cluster });
      const guests = suspendingBeforeStop(checked, account, cluster);
      const restarts = ports.restarts && { restarts: guardRestarts(ports.restarts, session, plan) };
      // Opens the write probe's client before the run starts: some services first create a table for it, and that delay would be reported
      // as downtime.
      if (plan.intent === 'upgrade' || plan.intent === 'restart')
        await opened.writer?.(cluster.nodes[0]?.name ?? '').catch(() => undefined);
      const markerWrites = opened.markerWrites?.(plan.hash);
      const ended = await withGroupsSuspended(account, cluster, {
        work: async () => {
          const end = await work({
            ports: { ...ports, guests, ...restarts },
            writer: opened.writer?.bind(opened),
            markerWrites,
          });
          if (end.kind === 'finished' && plan.inPlace?.script !== undefined)
            await removeScript(account, cluster);
          return end;
        },
        isOver: (end) => areAllNodesBack(end, allHealthy),
      });
      await settleLocalSnapshots(join(account.folder, cluster.name), ended, account.say);
      return ended;
    },
    recheck: (plan) =>
      Promise.resolve({ target: adoptedTarget(session, plan, plan.settings), pending: null }),
    finish: (_, last) => pruneAdopted(account, cluster, knownRoots(last.progress)),
    adviseOnNodes: async (seen) =>
      adviseOnAdopted(
        account.hints,
        (await observeCurrentRun(runRecordsOf(account, cluster))).progress,
        seen,
      ),
    report: {
      folder: join(account.folder, cluster.name),
      ec2: account.clients.ec2Reads,
      applied: [],
      from: ({ moves: [first] }) => ({
        release: first?.was?.image ?? null,
        imageId: first?.was?.image ?? null,
      }),
      environment: () =>
        Promise.resolve(
          runEnvironment({
            name: cluster.name,
            cloud: account.cloud.kind,
            region: account.region,
            command: account.hints.again.text,
            tools: [{ name: 'Node.js', version: process.versions.node }],
          }),
        ),
      observe: (maxObservations) => observeAdopted(session, maxObservations),
    },
  };
}

/** Observes the instances, root volumes and members of an adopted cluster. */
export function observeAdopted(
  { cluster, opened }: AdoptedSession,
  maxObservations?: number,
): Promise<Observation> {
  return observeUntilHealthy(
    opened.observationPorts,
    { cluster: cluster.name, nodes: nodesOf(cluster), strategy },
    maxObservations,
  );
}

/** The sentence with which the plan, and so the journal, records that an image needs no result from its trial. Pure. */
function describeAcceptedImage(
  { acceptedLosses = [] }: AdoptedSession,
  { id }: RolloutTarget['image'],
): readonly string[] {
  return acceptedLosses.includes(id)
    ? [`${id} is accepted with --accept-loss, even if its trial has no result.`]
    : [];
}

/** The nodes of an adopted cluster in the engine's format. Pure. */
export function nodesOf({ nodes }: AdoptedCluster): readonly NodeSpec[] {
  return nodes.map(({ name, zone, volume, address }) => ({ name, zone, volume, address }));
}

/**
 * Checks the instances and their Auto Scaling groups for blockers of an upgrade.
 * @throws {CommandFailed} (4) with the blockers that the owner has to fix first.
 */
async function refuseObstacles(account: Account, cluster: AdoptedCluster): Promise<void> {
  const obstacles = [
    ...(await findObstacles(account, cluster)),
    ...(await findGroupBlockers(account, cluster)),
  ];
  if (obstacles.length > 0) throw CommandFailed.of(obstacleReasons(obstacles), 4, findingLines(obstacles));
}

/**
 * Refuses to plan if no member responds, because the planner cannot tell a cluster that is down from one that this machine cannot reach.
 * @throws {CommandFailed} (4) with the reason for each member.
 */
export function refuseUnreachable({ hints, via }: Account, { service, guests }: Observation): void {
  const silent = service.members.flatMap(({ node, answer }) =>
    answer.kind === 'silent' ? [{ node, ...answer }] : [],
  );
  if (silent.length < service.members.length) return;
  const lines = ['No member answers.', ...silent.map(({ node, because }) => `${node}: ${because}`)];
  if (guests.some(({ answer }) => answer.kind === 'answered')) {
    const reason = silent.some(({ heard }) => heard === 'no-rights') ? 'not-let-in' : 'api-unreachable';
    throw CommandFailed.of(reason, 4, lines, hints.other('status'));
  }
  const advice =
    via === undefined
      ? 'No machine is reachable by SSH. If they are behind a bastion, specify it with --via USER@HOST.'
      : `No machine is reachable by SSH through ${via}. Specify another route with --via, or use --via none.`;
  throw CommandFailed.of('ssh-failed', 4, [...lines, advice], hints.other('status'));
}

/** Returns the service version that all members report. Throws if they disagree or none responds. */
function runningVersion({ service }: Observation): string {
  const versions = new Set(
    service.members.flatMap(({ answer }) => (answer.kind === 'answered' ? [answer.version] : [])),
  );
  const [only] = versions;
  if (only !== undefined && versions.size === 1) return only;
  const said =
    only === undefined ? 'No member reports its version' : `The members run ${[...versions].join(' and ')}`;
  throw CommandFailed.of(
    'service-version-required',
    1,
    `${said}: specify the version in the image with --service-version.`,
  );
}
