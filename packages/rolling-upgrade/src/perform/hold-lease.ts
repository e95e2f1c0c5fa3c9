import type { Held, LeaseAnswer } from '../journal/lease.js';
import type { Plan } from '../plan/plan.js';
import type { Ports } from './ports.js';

type LeasePorts = Pick<Ports, 'clock' | 'lease'>;

/**
 * Renews the lease before an observation if half of its time has elapsed. `taken` means that another runner holds it, and this one must
 * stop.
 */
export async function renewLeaseForObservation(
  ports: LeasePorts,
  held: Held,
  { settings }: Plan,
): Promise<LeaseAnswer> {
  if (held.until - ports.clock.now() > settings.leaseMs / 2) return { kind: 'held', held };
  return ports.lease.renew(held, settings.leaseMs);
}

/** Checks the lease with the store before a call, and renews it if it could expire while the call is in flight. */
export async function checkLeaseForCall(
  ports: LeasePorts,
  held: Held,
  { settings }: Plan,
): Promise<LeaseAnswer> {
  const answer = await ports.lease.check(held);
  if (answer.kind === 'taken' || answer.held.until - ports.clock.now() >= settings.callMs) return answer;
  return ports.lease.renew(answer.held, settings.leaseMs);
}
