import type { Attachments, Call, EffectOf, Outcome } from '@moult/rolling-upgrade/internal';
import { failureOf } from '../calls/failure-of.js';
import { attach } from './attach.js';
import { detach } from './detach.js';
import type { Ec2Parts } from './machines.js';
import { moveAddress } from './move-address.js';
import { Snapshots, type SnapshotSettings } from './snapshots.js';

/**
 * Implements the engine's `Attachments` interface on EC2: it moves one cluster's data volumes and service addresses between instances.
 * Failures are returned as outcomes, never thrown.
 */
export class Ec2Attachments implements Attachments {
  readonly #parts: Ec2Parts;
  readonly #snapshots: Snapshots;

  constructor(parts: Ec2Parts, settings: SnapshotSettings) {
    this.#parts = parts;
    this.#snapshots = new Snapshots(parts, settings);
  }

  detach(effect: EffectOf<'detach-volume'>, call: Call): Promise<Outcome> {
    return detach(this.#parts, effect, call).catch(failureOf);
  }

  attach(effect: EffectOf<'attach-volume'>, call: Call): Promise<Outcome> {
    return attach(this.#parts, effect, call).catch(failureOf);
  }

  snapshot(effect: EffectOf<'snapshot-volume'>, call: Call): Promise<Outcome> {
    return this.#snapshots.take(effect, call).catch(failureOf);
  }

  moveAddress(effect: EffectOf<'move-address'>, call: Call): Promise<Outcome> {
    return moveAddress(this.#parts, effect, call).catch(failureOf);
  }
}
