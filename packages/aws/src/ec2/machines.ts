import type { EC2Client } from '@aws-sdk/client-ec2';
import type { Call, EffectOf, Machines, Outcome } from '@moult/rolling-upgrade/internal';
import { failureOf } from '../calls/failure-of.js';
import type { ClusterSite } from './cluster.js';
import { launch } from './launch.js';
import { stop } from './stop.js';
import { terminate } from './terminate.js';

/** The dependencies of the EC2 adapters. */
export interface Ec2Parts {
  /** The client for mutating calls, which does not retry. */
  readonly ec2: EC2Client;
  readonly ec2Reads: EC2Client;
  readonly site: ClusterSite;
  /** The run's clock (ms). It must include the time that the computer spends asleep. */
  readonly now: () => number;
}

/**
 * Implements the engine's `Machines` interface on EC2: it launches, stops and terminates one cluster's instances. Failures are returned as
 * outcomes, never thrown.
 */
export class Ec2Machines implements Machines {
  readonly #parts: Ec2Parts;

  constructor(parts: Ec2Parts) {
    this.#parts = parts;
  }

  launch(effect: EffectOf<'launch'>, call: Call): Promise<Outcome> {
    return launch(this.#parts, effect, call).catch(failureOf);
  }

  stop(effect: EffectOf<'stop-instance'>, call: Call): Promise<Outcome> {
    return stop(this.#parts, effect, call).catch(failureOf);
  }

  terminate(effect: EffectOf<'terminate'>, call: Call): Promise<Outcome> {
    return terminate(this.#parts, effect, call).catch(failureOf);
  }
}
