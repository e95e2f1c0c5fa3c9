import { clusterInstances, templateVersions } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import {
  describeRefusal,
  guardLeft,
  type Intent,
  type Observation,
  type Plan,
  type Planned,
  planUpgrade,
  type Refusal,
  type StrategyName,
} from '@moult/rolling-upgrade';
import type { ChosenImage } from '../provisioned/session/choose-image.js';
import { type ClusterSession, clusterId } from '../provisioned/session/cluster-session.js';
import { CommandFailed } from '@moult/service';
import { nodesOf, releaseOf } from '../provisioned/engine/release-of.js';
import { currentRun, type RunSeen } from './current-run.js';
import { openObservedCluster } from '../provisioned/rollout/open-run.js';
import { pickTemplate } from '../provisioned/rollout/pick-template.js';
import { refuseUnreachable } from '../provisioned/rollout/refuse-unreachable.js';
import { intermediateVersion } from '../provisioned/rollout/intermediate-version.js';
import { recoveryCommand } from './recovery-command.js';
import { observeCluster } from '../provisioned/rollout/observe-cluster.js';

/** What is to be brought about. */
export interface RolloutRequest {
  readonly intent: Intent;
  readonly description: ClusterDescription;
  /** The release that the cluster has now. Absent: the same. */
  readonly has?: string;
  readonly image: ChosenImage;
  readonly strategy: StrategyName;
  /** How often to look at most while a member is not well. Absent: a few times. */
  readonly mostLooks?: number;
  /** The cluster as it was just seen. Absent: it is looked at now. */
  readonly observed?: Observation;
  /** The last run as it was just read. Absent: it is read now. */
  readonly last?: RunSeen;
  /** What is known besides that an operator should hear of with the plan, a sentence each. */
  readonly cautions?: readonly string[];
}

/** A plan and what it was made for, or nothing to do. */
export type PlannedRollout =
  | { readonly kind: 'planned'; readonly plan: Plan; readonly seen: Observation }
  | {
      readonly kind: 'nothing-to-do';
      readonly because: readonly string[];
      /** What to see to before the next roll, a sentence each. */
      readonly cautions: readonly string[];
      /** Why a roll would be refused as soon as there is something to do; among the cautions too. */
      readonly refusals: readonly Refusal[];
    };

/**
 * Looks at the cluster and plans.
 * @throws {CommandFailed} (4) with every reason why not.
 */
export async function planRollout(session: ClusterSession, wanted: RolloutRequest): Promise<PlannedRollout> {
  const { image, description, intent, strategy } = wanted;
  const template = await templateFor(session, description);
  const release = releaseOf(
    { ...description, launchTemplate: template },
    {
      ...image,
      strategy,
      settings: session.config.settings ?? {},
      instanceType: session.config.instanceType,
    },
  );
  const observation = withCautions(
    wanted.observed ?? (await observeForRollout(session, description, wanted.mostLooks)),
    wanted.cautions ?? [],
  );
  session.onSeen?.({ kind: 'nodes', seen: observation });
  const rules = session.release.service.rules(observation.service, image.serviceVersion);
  // What an aborted run left switched on is put back by the next one, whoever types it.
  const { progress, pointer } = wanted.last ?? (await currentRun(session));
  const planned = planUpgrade({ intent, release, observation, rules, guardLeft: guardLeft(progress) });
  if (planned.kind === 'planned') {
    await refuseUnreachable(session.clients, planned.plan, description.network);
    return { ...planned, seen: observation };
  }
  if (planned.kind === 'nothing-to-do') {
    return {
      kind: 'nothing-to-do',
      because: planned.skipped.map(({ node, because }) => `${node}: ${because}`),
      cautions: planned.cautions ?? [],
      refusals: planned.refusals ?? [],
    };
  }
  throw refused(session, wanted, { planned, observation, run: { progress, pointer } });
}

/** Looks at a cluster as a plan of its roll needs it. */
export async function observeForRollout(
  session: ClusterSession,
  description: ClusterDescription,
  mostLooks?: number,
): Promise<Observation> {
  const { instanceType } = session.config;
  const { launchTemplate: template, network } = description;
  await using cluster = await openObservedCluster(session, description);
  const looked = {
    cluster: description.cluster,
    nodes: nodesOf(description),
    template,
    ...(instanceType === undefined ? {} : { instanceType }),
    ...(network === undefined ? {} : { network }),
  };
  // Awaited, because the cluster is closed when the function returns.
  return await observeCluster(session.clients, cluster.eyes, looked, mostLooks);
}

type Refused = Extract<Planned, { readonly kind: 'refused' }>;

/** Every reason, and what to do first: another version of the service, if that alone is in the way. */
function refused(
  session: ClusterSession,
  { intent, has = session.release.name }: Pick<RolloutRequest, 'intent' | 'has'>,
  seen: {
    readonly planned: Refused;
    readonly observation: Observation;
    readonly run: Pick<RunSeen, 'pointer' | 'progress'>;
  },
): CommandFailed {
  const { refusals } = seen.planned;
  const reasons = refusals.map(describeRefusal).join(' ');
  const kinds = refusals.map(({ kind }) => kind);
  const version = intermediateVersion(session, refusals, has);
  if (version !== null && intent === 'upgrade' && !isAnyoneOut(seen.observation))
    return CommandFailed.of(kinds, 4, [reasons, version.sentence], version.next);
  const { record } = seen.run.pointer;
  const { phase } = seen.run.progress;
  const isLeftOut = record !== null && phase.kind === 'finished' && phase.left.length > 0;
  const next =
    isLeftOut && intent === 'upgrade'
      ? recoveryCommand(record, { release: session.release.name, typed: session.typed })
      : nextAfter(session, intent, seen);
  return CommandFailed.of(kinds, 4, reasons, next);
}

function withCautions(seen: Observation, more: readonly string[]): Observation {
  const { service } = seen;
  return { ...seen, service: { ...service, cautions: [...(service.cautions ?? []), ...more] } };
}

/** A member that is out may be all that is in the way: what runs is brought back first, by the release before this one. */
function nextAfter(
  { typed, release }: ClusterSession,
  intent: Intent,
  seen: { readonly planned: Refused; readonly observation: Observation },
): string {
  const isVersionStep = seen.planned.refusals.every(({ kind }) => kind === 'version-path');
  return intent === 'upgrade' && isAnyoneOut(seen.observation) && isVersionStep
    ? typed.by(release.previous?.name ?? release.name, 'create')
    : typed.other('status');
}

function isAnyoneOut({ service }: Observation): boolean {
  return service.members.some(({ answer }) => answer.kind === 'silent');
}

async function templateFor(
  session: ClusterSession,
  description: ClusterDescription,
): Promise<ClusterDescription['launchTemplate']> {
  const { clients } = session;
  const [versions, instances] = await Promise.all([
    templateVersions(clients.ec2Reads, description.launchTemplate.id),
    clusterInstances(clients.ec2Reads, clusterId(session)),
  ]);
  const running = instances.map(({ templateVersion }) => templateVersion);
  return pickTemplate(description.launchTemplate, versions, running);
}
