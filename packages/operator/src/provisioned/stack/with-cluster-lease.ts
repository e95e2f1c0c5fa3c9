import { gated, withThrottleRetry } from '@moult/aws/internal';
import {
  type LeasedSession,
  runnerOf,
  recordsOf,
  stateLocation,
  type CommandSession,
} from '../session/cluster-session.js';
import { withOperation } from '../../state/with-operation.js';
import { SshPools } from '../engine/open-cluster.js';
import type { Workspace } from './stack.js';

export type { LeasedSession };

/** Runs `work` under the cluster's lease, if the session's command is still admitted. */
export async function withClusterLease<Value>(
  session: CommandSession,
  work: (leased: LeasedSession) => Promise<Value>,
): Promise<Value> {
  const { interrupts, operations } = session;
  return withOperation(operations, session, async ({ lost, still }) => {
    const signals = {
      leave: AbortSignal.any([interrupts.first, lost]),
      stop: AbortSignal.any([interrupts.second, lost]),
    };
    const clients = withThrottleRetry(gated(session.clients, still), signals.stop);
    // Safety rule: the shared SSH sessions are not used under the lease, because they would be reopened by AWS clients that do not check it.
    await session.sshPools?.yieldConnections();
    await using sshPools = new SshPools();
    return await work({ session: { ...session, clients, sshPools }, signals, still });
  });
}

/** The Terraform workspace of a leased session. */
export function workspaceOf({ session, signals, still }: LeasedSession): Workspace {
  const { folder, cloud, account, release, onTerraformCall: onCall } = session;
  const [records, state, runner] = [recordsOf(session), stateLocation(session), runnerOf(session)];
  return {
    records,
    state,
    runner,
    folder,
    synthesise: release.synthesise,
    cloud,
    account,
    signals,
    still,
    onCall,
  };
}
