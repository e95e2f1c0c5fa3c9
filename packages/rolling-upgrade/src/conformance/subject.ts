import type { ServiceDriver } from '../perform/service-driver.js';

/** A running cluster with the driver under test. All members are up and healthy when a conformance check begins. */
export interface Subject {
  readonly driver: ServiceDriver;
  readonly nodes: readonly string[];
  /** Stops a member's process and keeps its data, as replacing its instance would. */
  stop(node: string): Promise<void>;
  start(node: string): Promise<void>;
  /** Makes a member hang: it accepts connections but never responds. */
  freeze(node: string): Promise<void>;
  thaw(node: string): Promise<void>;
  /** Routes connections for `node` to the member on `to`, like a tunnel to the wrong instance. Null restores the route. */
  misroute(node: string, to: string | null): Promise<void>;
  /** Makes a member lag by this many log entries, or report such a lag if the service cannot be delayed. 0 removes the lag. */
  holdBack(node: string, entries: number): Promise<void>;
  /** Waits for this many milliseconds. */
  wait(ms: number): Promise<void>;
  /** Milliseconds since the epoch, by the driver's clock. */
  now(): number;
  /** How long (ms) the service may take to stabilize after a fault is injected or removed. */
  readonly settleMs: number;
  /** How long (ms) it may take after `start` or `thaw`. Set it if these already wait for a healthy cluster. Default: `settleMs`. */
  readonly recoveryMs?: number;
}

/** One conformance check for a driver or another port. `check` returns the problems found, and an empty list if there are none. */
export interface Row<Tested = Subject> {
  readonly name: string;
  readonly check: (subject: Tested) => Promise<readonly string[]>;
}

/** Waits for the service to stabilize after a member was started or thawed. */
export function waitForRecovery(subject: Subject): Promise<void> {
  return subject.wait(subject.recoveryMs ?? subject.settleMs);
}

/** Builds the `Call` argument of a port method, with a ten-minute deadline. */
export function callFor(
  subject: Pick<Subject, 'now'>,
  token: string,
): { readonly token: string; readonly notAfter: number } {
  return { token, notAfter: subject.now() + 600_000 };
}
