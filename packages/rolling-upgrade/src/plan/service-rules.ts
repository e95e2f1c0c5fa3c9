import type { ObservedService } from '../model/observation.js';
import type { ServiceTraits } from './plan.js';

/** Whether a version change is allowed, and if not, why. */
export type Ruling =
  | {
      readonly kind: 'allowed';
      /** A warning about the version, as one sentence. */
      readonly caution?: string;
    }
  | {
      readonly kind: 'refused';
      readonly because: string;
      /** A version that the member can run next, if one is known: the first intermediate version, or its current one. */
      readonly next?: string;
      /** Present if converting the data makes the change possible. One sentence that warns of the consequences. */
      readonly converts?: string;
    };

/** The input of a downgrade rule. */
export interface DowngradeQuery {
  readonly from: string;
  readonly to: string;
  /** `mixed`: some members still run the old version. `upgraded`: all run the new one and may have written with it. */
  readonly spread: 'mixed' | 'upgraded';
  /** The last observed `ObservedService.facts`. */
  readonly facts?: ObservedService['facts'];
}

/** A service's rules for upgrades and downgrades. They perform no I/O, so planning stays synchronous. */
export interface ServiceRules {
  readonly traits: ServiceTraits;
  /** Where a user has defined the start of a member and each call, as `FILE: KEY`. Omit if no file describes the service. */
  readonly sources?: { readonly start?: string; readonly calls: Readonly<Record<string, string>> };
  /**
   * Whether a member may be upgraded directly from one version to another while the members in `unhealthy` are unhealthy. Equal versions
   * must always be allowed, so that a node can be repaired before it is upgraded. `facts` are the last observed `ObservedService.facts`.
   */
  versionPath(
    from: string,
    to: string,
    unhealthy: readonly string[],
    facts?: ObservedService['facts'],
  ): Ruling;
  /** Whether an older version can safely use the data directory (a downgrade). */
  wayBack(situation: DowngradeQuery): Ruling;
}
