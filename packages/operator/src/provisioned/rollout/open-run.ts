import { join } from 'node:path';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { ServiceRules } from '@moult/rolling-upgrade';
import { type Plan, settingsSchema } from '@moult/rolling-upgrade/internal';
import {
  openCluster,
  type OpenCluster,
  openForObservation,
  type ObservedCluster,
  type ClusterTarget,
} from '../engine/open-cluster.js';
import { tagKeys } from '@moult/aws/internal';
import { sshRoute } from '../../account/ssh-route.js';
import { mayLose } from '../../rollout/state-at-risk.js';
import { requireProvisioning } from '../release/desired-deployment.js';
import type { MemberSession } from '../session/cluster-session.js';

/**
 * Opens the cluster for one run. Its resource tags must be the same whenever a plan is resumed, because EC2 idempotency tokens cover the
 * tags.
 */
export async function openRun(
  session: MemberSession,
  what: {
    readonly description: ClusterDescription;
    readonly rules: ServiceRules;
    readonly run: string;
    readonly plan?: Plan;
  },
): Promise<OpenCluster> {
  const route = await buildConnectionTarget(session, what.description);
  const acceptsLoss = (name: string): boolean => mayLose(name, what.plan, session.acceptedLosses);
  return openCluster({ ...route, ...what, acceptsLoss, snapshots: join(session.folder, 'snapshots') });
}

/** Opens the cluster for observations and client requests. */
export async function openObservedCluster(
  session: MemberSession,
  description: ClusterDescription,
): Promise<ObservedCluster> {
  return openForObservation(await buildConnectionTarget(session, description));
}

/** The inputs for connecting to a cluster's instances. */
export async function buildConnectionTarget(
  session: MemberSession,
  description: ClusterDescription,
): Promise<ClusterTarget> {
  const { clients, release, stateBucket, lifetime, cloud, config, sshPools } = session;
  const expires = lifetime.kind === 'throwaway' ? { [tagKeys.expires]: lifetime.expires } : {};
  return {
    clients,
    description,
    stateBucket,
    service: release.service,
    ...sshRoute({
      ...config,
      cloud,
      user: requireProvisioning(release).loginUser,
      auth: await session.login(),
    }),
    tags: { ...release.stack?.tags, [tagKeys.release]: description.release, ...expires },
    ...(sshPools === undefined ? {} : { sshPools }),
    memberMs: settingsSchema.safeParse(config.settings).data?.memberMs,
    acceptedLosses: session.acceptedLosses,
    timeLimit: session.timeLimit,
  };
}
