import { listClusterInstances, tagKeys, tagOf, templateVersions } from '@moult/aws/internal';
import { type ClusterDescription, type ClusterSpec, planAddresses } from '@moult/cluster-stack/internal';
import type { Observation, Plan, StrategyName } from '@moult/rolling-upgrade/internal';
import { requireConnectionsForPlan } from '../../account/connection-limit.js';
import { withAppliedChanges } from '../../rollout/report/applied-changes.js';
import { runEnvironment } from '../../rollout/report/environment.js';
import { refuseDamagingUpgrade } from '../../rollout/damaging-version.js';
import type { Deployment, PlannedRollout, Target } from '../../rollout/managed-cluster.js';
import { planStack } from './apply-stack.js';
import { finishCreation, finishPartialRepair, finishUpgrade } from './finish-creation.js';
import { settleRolledBackLogins } from './rolled-back-logins.js';
import { growFileSystems } from './grow-file-systems.js';
import type { ClusterSummary } from './summary.js';
import { nodesOf, releaseOf } from '../engine/release-of.js';
import type { ChosenImage } from '../session/choose-image.js';
import {
  clusterId,
  isProductionSession,
  type CommandSession,
  type AccountSession,
  type ClusterSession,
} from '../session/cluster-session.js';
import type { PlannedChange } from '../terraform/messages.js';
import { readToolVersions } from '../terraform/tool-versions.js';
import { adviseRefusal } from './advise-refusal.js';
import { checkDataLimits } from './data-limits.js';
import { endResize } from './end-resize.js';
import { executeOnStack } from './execute-on-stack.js';
import { omitNewNodes } from '../session/resize-state.js';
import type { StackRequest } from '../stack/stack-request.js';
import { adviseExpiry } from './expired-certificates.js';
import { adviseOnNodes } from './node-advice.js';
import { observeCluster } from './observe-cluster.js';
import { openObservedCluster } from './open-run.js';
import { pickTemplate } from './pick-template.js';
import { publishStoppedResize } from './publish-resize.js';
import { readTargetOverrides } from './stack-overrides.js';
import { quoteFailedStart } from './quote-failed-start.js';
import { listPending } from './pending-changes.js';
import { addCautions } from './image-cautions.js';
import { refuseFutileReplacement } from './refuse-futile.js';
import { refuseHiddenRoll } from './refuse-hidden-roll.js';
import { refuseUnreachable } from './refuse-unreachable.js';
import { type RunOrigin, runOrigin } from './run-origin.js';
import { adviseHaltedLogins, requireLogins, requireRunLogins, restartUses } from './rejected-logins.js';

/** A stack that a run works on. */
interface RunStack {
  readonly description: ClusterDescription;
  /** The stack before this command. */
  readonly before?: ClusterDescription | null;
  /** The changes that this command applied. */
  readonly changes?: readonly PlannedChange[];
  readonly isResumed?: true;
  readonly request?: StackRequest | undefined;
  readonly onCreated?: ((cluster: ClusterSummary) => void) | undefined;
}

/** A stack, and the image for its nodes. */
interface TargetStack extends RunStack {
  readonly image: ChosenImage;
  readonly strategy: StrategyName;
  /** Set if Terraform is about to be applied. */
  readonly isUnapplied?: true;
  /** Terraform's input, if it is not applied yet. */
  readonly spec?: ClusterSpec;
  /** A fresh observation of the nodes to reuse. By default, they are observed again. */
  readonly observed?: Observation | null;
  /** Further warnings for the plan. */
  readonly cautions?: readonly string[];
  readonly origin?: RunOrigin | undefined;
}

/** The rollout target of a provisioned cluster. */
export function stackTarget(session: CommandSession, stack: TargetStack): Target {
  const { clients, config, release, hints } = session;
  const { description, image, strategy, request: { resize } = {} } = stack;
  const instances = (): ReturnType<typeof listClusterInstances> =>
    listClusterInstances(clients.ec2Reads, clusterId(session));
  return {
    observe: async (request) => {
      const { intent, maxObservations } = request;
      const [versions, running] = await Promise.all([
        templateVersions(clients.ec2Reads, description.launchTemplate.id),
        instances(),
      ]);
      const inUse = running.map(({ templateVersion }) => templateVersion);
      const wanted = releaseOf(
        {
          ...description,
          nodes: listPlannedNodes(stack),
          launchTemplate: pickTemplate(description.launchTemplate, versions, inUse),
        },
        { ...image, strategy, settings: config.settings ?? {}, instanceType: config.instanceType },
      );
      const seen =
        stack.observed ?? (await observeStack(session, omitNewNodes(description), maxObservations));
      await refuseFutileReplacement(session, omitNewNodes(description), request, seen);
      const observation = { ...seen, service: addCautions(seen.service, release.service, stack) };
      session.onObservation?.({ kind: 'nodes', seen: observation });
      return {
        release: wanted,
        ...(resize && { resize: { from: resize.from, to: resize.to } }),
        observation: await checkDataLimits(session, description, { intent, seen: observation }),
        rules: release.service.rules(observation.service, image.serviceVersion),
      };
    },
    checkPlan: async (planned) => {
      refuseUnsafeChange(session, stack, planned);
      if (planned.kind === 'planned') await requireRunnable(session, description, planned.plan);
      else if (stack.isUnapplied === true && planned.refusals.length > 0)
        refuseHiddenRoll(
          planned.refusals,
          (await planStack(session, 'ignored', stack.request)).changes,
          hints.other('status'),
        );
    },
    advise: async (request, refusals, seen) => {
      const expired = await adviseExpiry(session);
      if (expired !== null) return { sentences: expired.problems, next: expired.next };
      await requireLogins(session, description, restartUses);
      const current = stack.before?.release ?? release.name;
      const { repair } = await adviseOnNodes(session, description, seen);
      return adviseRefusal({ release, hints, current }, request, { refusals, seen, repair });
    },
    origin: async (plan, last) => {
      if (stack.origin !== undefined || plan.intent === 'create') return stack.origin ?? {};
      const running = (await instances()).map(({ image: imageId, tags }) => ({
        imageId,
        release: tagOf(tags, tagKeys.release) ?? plan.release,
      }));
      return runOrigin(plan, running, last);
    },
    readOverrides: (seen) => readTargetOverrides(session, omitNewNodes(description), seen),
    status: hints.other('status'),
    deployment: createStackDeployment(session, stack),
  };
}

/** A repair keeps the image that its nodes ran, even if no other member has reached that version. */
function refuseUnsafeChange(session: AccountSession, { origin }: TargetStack, planned: PlannedRollout): void {
  if (isProductionSession(session) && origin?.keepsImage !== true)
    refuseDamagingUpgrade(session.release.service, planned);
}

/** Refuses a plan whose run would lack connections, logins or a route to its new instances. */
async function requireRunnable(
  session: ClusterSession,
  stack: ClusterDescription,
  plan: Plan,
): Promise<void> {
  requireConnectionsForPlan(session.config.via, plan);
  await requireRunLogins(session, stack, plan);
  await refuseUnreachable(session.clients, plan, stack.network);
}

/** The stack's nodes, and those that Terraform has yet to create for a resize. */
function listPlannedNodes({ description: { nodes }, spec }: TargetStack): ClusterDescription['nodes'] {
  const added = spec?.resize === undefined ? [] : planAddresses(spec).nodes.slice(nodes.length);
  return [
    ...nodes,
    ...added.map((node) => ({ ...node, subnetId: '', volumeId: `a new volume for ${node.name}` })),
  ];
}

/** Executes, verifies and reports runs on the nodes of a provisioned cluster. */
export function createStackDeployment(session: CommandSession, stack: RunStack): Deployment {
  const { clients, cloud, config, folder, release, hints } = session;
  const { before, changes = [], request } = stack;
  let { description } = stack;
  return {
    roleNames: release.service.roleNames,
    execute: async (run, plan, work) => {
      const end = await executeOnStack(session, stack, { run, plan }, work);
      if (plan.resize === undefined) return end;
      if (end.kind === 'finished') description = await endResize(session, description, request);
      else if (['halted', 'interrupted', 'paused'].includes(end.kind))
        await publishStoppedResize(session, description);
      return end;
    },
    recheck: async ({ resize, ...plan }) => {
      // Revocations come first, so that no failure of the final checks leaves a revoked login working.
      await settleRolledBackLogins(session, description, plan);
      // A resumed resize has the recorded definition, which still had the previous number of nodes.
      const resized =
        resize === undefined ? session : { ...session, config: { ...config, nodes: resize.to } };
      const planned = await planStack(resized, 'ignored', { volumes: request?.volumes });
      const { existing, image, strategy } = planned;
      if (existing === null) throw new Error('the stack is no longer in the Terraform state');
      return {
        target: stackTarget(session, { description: existing, image, strategy }),
        pending: await listPending(session, planned),
      };
    },
    finish: async ({ intent, strategy, restart, excused, moves }) => {
      if (strategy === 'restart') return;
      // Grows file systems again after the run, because a volume that had no instance could not be grown before.
      await growFileSystems(session, description, { only: moves });
      if (intent !== 'create' && intent !== 'heal') return finishUpgrade(session, description);
      const isPartial = restart === 'members' || excused !== undefined;
      const repaired = moves.map(({ node }) => node);
      const summary = await (isPartial
        ? finishPartialRepair(session, description, repaired)
        : finishCreation(session, description));
      stack.onCreated?.(summary);
    },
    adviseOnNodes: async (seen) => {
      const advice = await adviseOnNodes(session, description, seen);
      return { ...advice, repair: await adviseHaltedLogins(session, description, advice.repair) };
    },
    quoteLog: (halt) => quoteFailedStart(session, description, halt),
    report: {
      folder,
      ec2: clients.ec2Reads,
      applied: withAppliedChanges([], changes),
      from: () => ({ release: before?.release ?? null, imageId: before?.imageId ?? null }),
      environment: async () =>
        runEnvironment({
          name: config.environment,
          cloud: cloud.kind,
          region: config.region,
          command: hints.again.text,
          tools: [...(await readToolVersions({ folder, cloud })), release.package],
        }),
      observe: (maxObservations) => observeStack(session, description, maxObservations),
    },
  };
}

/** Observes a stack's nodes for a plan. */
export async function observeStack(
  session: ClusterSession,
  description: ClusterDescription,
  maxObservations?: number,
): Promise<Observation> {
  const { instanceType } = session.config;
  const { cluster, launchTemplate: template, network } = description;
  await using opened = await openObservedCluster(session, description);
  const release = {
    cluster,
    nodes: nodesOf(description),
    template,
    ...(instanceType === undefined ? {} : { instanceType }),
    ...(network === undefined ? {} : { network }),
  };
  // `return await` is required, because the SSH connections close when this function returns.
  return await observeCluster(session.clients, opened.observationPorts, release, maxObservations);
}
