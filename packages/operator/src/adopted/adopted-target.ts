import { join } from 'node:path';
import { readCredentialsExpiry } from '@moult/aws/internal';
import { knownRoots, releaseSchema } from '@moult/rolling-upgrade';
import type { Plan, RunEnd } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { requireEnoughConnections } from '../account/connection-limit.js';
import { runEnvironment } from '../rollout/report/environment.js';
import { rulesForRun } from '../rollout/execute-run.js';
import { settleLocalSnapshots } from '../rollout/local-snapshots.js';
import type { Deployment, Target } from '../rollout/managed-cluster.js';
import { neededMs } from '../rollout/observe-until-healthy.js';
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
import { executeInGroup } from './execute-in-group.js';
import { findPlannedRequest } from './group/group-request.js';
import { createGroupTarget } from './group-target.js';
import {
  nodesOf,
  observeAdopted,
  refuseDamage,
  refuseUnreachable,
  runningVersion,
} from './observe-adopted.js';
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
      refuseDamage(session, planned);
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
  const deployment: Deployment = {
    roleNames: opened.roleNames,
    execute: async (run, plan, work) => {
      const ended = await (plan.strategy === 'group' ? executeInGroup : executeInPlace)(
        session,
        run,
        plan,
        work,
      );
      await settleLocalSnapshots(join(account.folder, cluster.name), ended, account.say);
      return ended;
    },
    recheck: (plan) => {
      const request = findPlannedRequest(plan);
      const target =
        request === null
          ? adoptedTarget(session, plan, plan.settings)
          : createGroupTarget(session, { ...plan, request }, deployment);
      return Promise.resolve({ target, pending: null });
    },
    verifiable: findVerifiable(session),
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
  return deployment;
}

/** Executes a run that keeps every instance. */
async function executeInPlace(
  session: AdoptedSession,
  run: string,
  plan: Plan,
  work: Parameters<Deployment['execute']>[2],
): Promise<RunEnd> {
  const { account, cluster, opened } = session;
  const allHealthy = async (): Promise<boolean> => {
    const { members } = await opened.observationPorts.driver.look(cluster.nodes.map(({ name }) => name));
    return members.every(({ answer }) => answer.kind === 'answered' && answer.healthy);
  };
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
  return withGroupsSuspended(account, cluster, {
    work: async () => {
      const end = await work({
        ports: { ...ports, guests, ...restarts },
        writer: opened.writer?.bind(opened),
        markerWrites,
      });
      if (end.kind === 'finished' && plan.inPlace?.script !== undefined) await removeScript(account, cluster);
      return end;
    },
    isOver: (end) => areAllNodesBack(end, allHealthy),
  });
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
