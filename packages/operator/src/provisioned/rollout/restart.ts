import { CommandFailed } from '@moult/service';
import type { AdmittedCluster, Target } from '../../rollout/managed-cluster.js';
import { buildRestartRelease, type Restart, restartCluster } from '../../rollout/restart.js';
import { nodesOf } from '../engine/release-of.js';
import type { ClusterSession } from '../session/cluster-session.js';
import { restoreSecrets } from '../stack/ensure-secrets.js';
import { adviseOnNodes } from './node-advice.js';
import { openSsh } from './open-ssh.js';
import { type ProvisionedCluster, readProvisioned } from './provisioned-cluster.js';
import { requireLogins, requireRunLogins, restartUses } from './rejected-logins.js';
import { createStackDeployment, observeStack } from './stack-target.js';

/** Restarts or reboots the nodes of a cluster that Moult has created. It changes neither their image nor the stack. */
export async function restart(session: ClusterSession, asked: Restart): Promise<void> {
  await session.login();
  const read = await readProvisioned(session);
  return restartCluster(read, asked, {
    nodes: read.stack?.nodes ?? [],
    openTarget: (cluster) => openTarget(session, { ...cluster, stack: read.stack }, asked),
  });
}

async function openTarget(
  given: ClusterSession,
  { scope, last, stack }: AdmittedCluster & Pick<ProvisionedCluster, 'stack'>,
  asked: Restart,
): Promise<Target> {
  if (stack === null) throw new Error('the stack is no longer in the Terraform state');
  const session = { ...given, operations: scope };
  const { config, hints, release } = session;
  // The commands that control a run belong to its release, or to the next one.
  if (stack.release !== release.name && stack.release !== release.previous?.name)
    throw CommandFailed.of(
      'other-release',
      4,
      `The cluster runs ${stack.release}.`,
      hints.by(stack.release, 'restart'),
    );
  await openSsh(session);
  // A member reads its secrets at every start.
  await restoreSecrets(session, stack);
  const from = last.pointer.record?.from;
  const cluster = {
    cluster: stack.cluster,
    release: stack.release,
    nodes: nodesOf(stack),
    settings: config.settings ?? {},
  };
  return {
    observe: async ({ maxObservations }) => {
      const observation = await observeStack(session, stack, maxObservations);
      const wanted = buildRestartRelease(cluster, asked, observation);
      return {
        release: wanted,
        observation,
        rules: release.service.rules(observation.service, wanted.serviceVersion),
      };
    },
    checkPlan: async (planned) => {
      if (planned.kind === 'planned') await requireRunLogins(session, stack, planned.plan);
    },
    advise: async (_, __, seen) => {
      await requireLogins(session, stack, restartUses);
      const { problems, next = hints.other('status') } = (await adviseOnNodes(session, stack, seen)).repair;
      return { sentences: problems, next };
    },
    origin: () => Promise.resolve({ ...(from && { from }), keepsImage: true }),
    status: hints.other('status'),
    deployment: createStackDeployment(session, { description: stack, before: stack }),
  };
}
