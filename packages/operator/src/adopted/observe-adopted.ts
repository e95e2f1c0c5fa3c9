import type { NodeSpec, Observation } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { isProduction } from '../definition/production.js';
import { refuseDamagingUpgrade } from '../rollout/damaging-version.js';
import type { PlannedRollout } from '../rollout/managed-cluster.js';
import { observeUntilHealthy } from '../rollout/observe-until-healthy.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';
import type { AdoptedSession } from './adopted-session.js';

/** Observes the instances, root volumes and members of an adopted cluster. */
export function observeAdopted(
  { cluster: recorded, opened }: AdoptedSession,
  maxObservations?: number,
): Promise<Observation> {
  const cluster = opened.group?.cluster ?? recorded;
  return observeUntilHealthy(
    opened.observationPorts,
    { cluster: cluster.name, nodes: nodesOf(cluster), strategy: 'replace-root-volume' },
    maxObservations,
  );
}

/** The nodes of an adopted cluster in the engine's format. Pure. */
export function nodesOf({ nodes }: AdoptedCluster): readonly NodeSpec[] {
  return nodes.map(({ name, zone, volume, address }) => ({ name, zone, volume, address }));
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
export function runningVersion({ service }: Observation): string {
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

/** Refuses a version that is known to damage data in production. Without a definition, only a cluster's name can show its environment. */
export function refuseDamage({ account, cluster, opened }: AdoptedSession, planned: PlannedRollout): void {
  if (account.isProduction === true || isProduction({ environment: cluster.name }))
    refuseDamagingUpgrade(opened.service, planned);
}
