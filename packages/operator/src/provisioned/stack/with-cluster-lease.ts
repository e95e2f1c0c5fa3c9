import { gated } from '@moult/aws';
import { type ClusterSession, recordsLocation } from '../session/cluster-session.js';
import type { TerraformSignals } from '../terraform/settings.js';
import { clusterLease } from '../engine/open-cluster.js';
import { runnerClock } from '../../program/runner-clock.js';
import { withLease } from '../../account/held-lease.js';

/** Where and how work is done that nobody else may do to this cluster at the same time. */
export interface LeasedSession {
  /** Its clients send nothing once the lease was lost. */
  readonly session: ClusterSession;
  readonly signals: TerraformSignals;
  /** Rejects when the lease was lost: for what goes past the clients. */
  readonly still: () => Promise<void>;
}

/** Does such work, under the cluster's lease. */
export async function withClusterLease<Value>(
  session: ClusterSession,
  work: (leased: LeasedSession) => Promise<Value>,
): Promise<Value> {
  const clock = runnerClock();
  const lease = clusterLease(session.clients, recordsLocation(session), clock);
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
      // Safety rule: a shared session would be opened anew by clients that know nothing of the lease.
      session: { ...session, clients: gated(session.clients, still), sshPools: undefined },
      signals: {
        leave: AbortSignal.any([interrupts.first, lost]),
        stop: AbortSignal.any([interrupts.second, lost]),
      },
      still,
    }),
  );
}
