import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import type { Finalizer } from '../../rollout/managed-cluster.js';
import { observeUntilHealthy } from '../../rollout/observe-until-healthy.js';
import { nodesOf } from '../engine/release-of.js';
import { chooseImage } from '../session/choose-image.js';
import {
  readCurrentStackState,
  type AccountSession,
  type MemberSession,
} from '../session/cluster-session.js';
import { openObservedCluster } from './open-run.js';

/** The finalizer of a provisioned cluster. Null if its service needs none. */
export function stackFinalizer(session: MemberSession, description: ClusterDescription): Finalizer | null {
  const { finalization } = session.release.service;
  if (finalization === undefined) return null;
  return {
    finalization,
    withMembers: async (work) => {
      await using opened = await openObservedCluster(session, description);
      const cluster = { cluster: description.cluster, nodes: nodesOf(description) };
      // `return await` is required, because the SSH connections close when this function returns.
      return await work({
        connection: opened.reach,
        clock: opened.observationPorts.clock,
        observe: (maxObservations) => observeUntilHealthy(opened.observationPorts, cluster, maxObservations),
        deployedVersion: () => readDeployedVersion(session, description),
      });
    },
  };
}

/**
 * Returns the service version in the stack's image. It reads Terraform's state again, because a rollback applies Terraform before its run
 * begins.
 */
async function readDeployedVersion(session: AccountSession, known: ClusterDescription): Promise<string> {
  const { clients, release, hints } = session;
  const stack = (await readCurrentStackState(session))?.description ?? known;
  if (stack.release !== release.name) {
    const because = `Terraform was applied for ${stack.release}, and not every node runs it. Finish the upgrade or the rollback first.`;
    throw CommandFailed.of('other-release', 4, because, hints.other('status'));
  }
  return (await chooseImage(clients.ec2Reads, release, stack.imageId, hints)).serviceVersion;
}
