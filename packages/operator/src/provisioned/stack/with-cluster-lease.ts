import { gated } from '@moult/aws';
import {
  type ClusterSession,
  type LeasedSession,
  runnerOf,
  recordsOf,
  stateLocation,
} from '../session/cluster-session.js';
import { runnerClock } from '../../program/runner-clock.js';
import { withLease } from '../../account/held-lease.js';
import { openLease } from '../../operations/lease.js';
import type { Workspace } from './stack.js';

export type { LeasedSession };

/** Runs `work` under the cluster's lease. */
export async function withClusterLease<Value>(
  session: ClusterSession,
  work: (leased: LeasedSession) => Promise<Value>,
): Promise<Value> {
  const clock = runnerClock();
  const lease = openLease(recordsOf(session), () => clock.now());
  const { holder, say, typed, interrupts } = session;
  const who = {
    holder,
    say,
    signal: interrupts.first,
    again: typed.again,
    look: typed.other('status'),
    now: () => clock.now(),
  };
  return withLease(lease, who, ({ lost, still }) =>
    work({
      // Safety rule: the shared SSH sessions are not used under the lease, because they would be reopened by AWS clients that do not check
      // it.
      session: { ...session, clients: gated(session.clients, still), sshPools: undefined },
      signals: {
        leave: AbortSignal.any([interrupts.first, lost]),
        stop: AbortSignal.any([interrupts.second, lost]),
      },
      still,
    }),
  );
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
