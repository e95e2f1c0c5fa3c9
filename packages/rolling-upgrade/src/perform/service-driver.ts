import type { Effect } from '../journal/effect.js';
import type { ObservationFocus } from '../model/service-call.js';
import type { ImageCheck } from '../model/image-check.js';
import type { ObservedService } from '../model/observation.js';
import type { ServiceRules } from '../plan/service-rules.js';
import type { Call } from './call.js';
import type { Outcome } from './outcome.js';

/**
 * The engine's interface to one service: pure `rules`, and methods that call the members. Every implementation must pass the tests in
 * `@moult/rolling-upgrade/conformance`.
 *
 * Every mutating method is idempotent, resolves to an `Outcome`, and rejects only on programming errors. Each needs its own timeout below
 * `settings.callMs`.
 */
export interface ServiceDriver {
  readonly rules: ServiceRules;

  /**
   * Queries every named member directly, in parallel. An unreachable member must be reported as `silent`, never omitted or filled in from
   * other members' answers. Each report has the time of its query. Only a run passes `focus`. The driver may then start
   * owed data repairs and pause scheduled ones, in the background. `isMajorityDown` resolves once the cloud and the instances have
   * answered, so that the driver need not wait for a query that requires a quorum.
   */
  look(
    nodes: readonly string[],
    focus?: ObservationFocus,
    isMajorityDown?: Promise<boolean>,
  ): Promise<ObservedService>;

  /**
   * Sends one request of a call in `traits.calls`. The result of `save` has `saved`. A long request continues in the background and gives
   * `again` meanwhile; after its timeout it is `refused`.
   */
  readonly sendCall?: (effect: Extract<Effect, { kind: 'service-call' }>, call: Call) => Promise<Outcome>;

  /**
   * Tests what the data needs from a node's image, such as files that only a leader opens. It changes nothing, runs in the background and
   * may outlast `settings.callMs`. Rejects if the result is unknown. Omit if a healthy member has everything that it needs.
   */
  readonly checkImage?: (node: string) => Promise<ImageCheck>;

  /** `refused` if a stopped member must not start on its data. A run of a created cluster calls it before the node gets its volume. */
  readonly checkStart?: (node: string) => Promise<Outcome>;

  /** Transfers leadership from `from` to `to`. Done if `from` is not the leader; refused if the service cannot transfer leadership. */
  transferLeadership(from: string, to: string, call: Call): Promise<Outcome>;

  /**
   * Writes the marker key (which names the plan), then saves and verifies the service's own snapshot. The result has `inspected` (`yes`, or
   * the problem) and `index`. A repeated call for the same plan and node may reuse the snapshot. With the trait `snapshot: 'volume'`, it
   * only writes the marker key and returns `index`.
   */
  saveSnapshot(plan: string, node: string, call: Call): Promise<Outcome>;

  /**
   * Stops the service from removing absent members (Consul: `CleanupDeadServers=false`), by compare-and-set against `found`. Done if the
   * guard is already on.
   */
  setGuard(found: Readonly<Record<string, string>>, call: Call): Promise<Outcome>;

  /** Restores the settings from before `setGuard`. Done if they are already in effect. */
  restoreGuard(settings: Readonly<Record<string, string>>, call: Call): Promise<Outcome>;
}
