import type { Effect } from '../journal/effect.js';
import type { Journal } from '../journal/journal.js';
import type { Lease } from '../journal/lease.js';
import type { CloudSeen, GuestSeen } from '../model/observation.js';
import type { RootsAsked, RootsSeen } from '../model/roots.js';
import type { ServiceDriver } from './service-driver.js';
import type { Check } from './check.js';
import type { Call } from './call.js';
import type { Outcome } from './outcome.js';

/** One effect of one kind. */
export type EffectOf<Kind extends Effect['kind']> = Extract<Effect, { readonly kind: Kind }>;

/** Instances. They belong to the engine and are found by tags. */
export interface Machines {
  /** Launches, or finds the instance this token launched before; the result's `instance` is its id. */
  launch(effect: EffectOf<'launch'>, call: Call): Promise<Outcome>;
  /** A clean stop: the guest shuts down. Done when it is stopping. */
  stop(effect: EffectOf<'stop-instance'>, call: Call): Promise<Outcome>;
  /** Refused when it would delete a data volume. Done when it is gone. */
  terminate(effect: EffectOf<'terminate'>, call: Call): Promise<Outcome>;
}

/** Data volumes and service addresses. They belong to Terraform; the engine only moves them. */
export interface Attachments {
  /** Detaches from the named instance only, and never by force. */
  detach(effect: EffectOf<'detach-volume'>, call: Call): Promise<Outcome>;
  /** Returns `again` while another instance has the volume, also during its detach: a volume never has two attachments. */
  attach(effect: EffectOf<'attach-volume'>, call: Call): Promise<Outcome>;
  /** Takes a snapshot tagged with plan and token, or finds the one of this plan; `per: 'attempt'`: the one of this token. */
  snapshot(effect: EffectOf<'snapshot-volume'>, call: Call): Promise<Outcome>;
  /** Assigns the address to the instance, taking it from whoever has it. */
  moveAddress(effect: EffectOf<'move-address'>, call: Call): Promise<Outcome>;
}

/**
 * What is done inside an instance. An effect with `root` is for an instance whose image knows nothing of this package: its service may
 * have come up by itself, and on an empty folder where its data was not mounted.
 */
export interface Guests {
  /**
   * Stops the service with SIGTERM (never `leave`), and unmounts the volume. The result `unmounted: 'yes'` confirms that all data
   * is flushed; the snapshot and the attach then start while the volume is still being detached.
   */
  stopService(effect: EffectOf<'stop-service'>, call: Call): Promise<Outcome>;
  /** Mounts the volume found by its id. Formats only when allowed, blank, and its tag says it never was initialised; then writes the identity file.
   * With `root`: stops a service that runs beside its data first, mounts so that a reboot does it too, and writes nothing. */
  mount(effect: EffectOf<'mount-volume'>, call: Call): Promise<Outcome>;
  startService(effect: EffectOf<'start-service'>, call: Call): Promise<Outcome>;
  /**
   * Has a member check, convert, copy or restore its data. `again` while it is at work. A conversion that fails leaves the data, and the
   * service that runs on it, as they were, and is refused. Absent: this program converts no data, and a plan that needs it is refused.
   */
  convertData?(effect: EffectOf<'convert-data'>, call: Call): Promise<Outcome>;
}

/** Root volumes. Only `replace-root-volume` needs them: a program that never plans it has no such port. */
export interface Roots {
  /** By ids; may lag behind writes. */
  look(asked: RootsAsked): Promise<RootsSeen>;
  /** Takes a snapshot of a root volume, or finds the one that this token took; the result's `snapshot` is its id. */
  snapshot(effect: EffectOf<'snapshot-root'>, call: Call): Promise<Outcome>;
  /**
   * Begins to replace the root volume of a running instance, or finds the task that this token began; the result's `task` is its
   * id. The volume that goes is kept, and the new one gets its tags.
   */
  replace(effect: EffectOf<'replace-root'>, call: Call): Promise<Outcome>;
  /** Deletes a root volume that was replaced. Refused while it is attached. Done when it is gone. */
  remove(effect: EffectOf<'remove-root'>, call: Call): Promise<Outcome>;
}

/** What is seen of cloud and guests. */
export interface Observer {
  /**
   * By tags and ids; may lag behind writes. `nodes` names those whose instances are asked about; others may be left out. Absent: all are
   * asked about.
   */
  cloud(cluster: string, volumes: readonly string[], nodes?: readonly string[]): Promise<CloudSeen>;
  /**
   * Asks each instance itself. `roots` names the root volume that each instance has, where a strategy replaces them: the host key to
   * expect is that of the root.
   */
  guests(instances: readonly string[], roots?: ReadonlyMap<string, string>): Promise<readonly GuestSeen[]>;
}

/** Time, as an argument. `now` never goes backwards while a run lasts. */
export interface Clock {
  now(): number;
  /** Sleeps about `ms` (an implementation adds jitter), less when woken by a wish to stop. */
  sleep(ms: number): Promise<void>;
}

/** Everything a run touches the world through. */
export interface Ports {
  readonly machines: Machines;
  readonly belongings: Attachments;
  readonly guests: Guests;
  readonly driver: ServiceDriver;
  readonly eyes: Observer;
  /** Absent: this program replaces no root volumes, and a plan that does is refused. */
  readonly roots?: Roots;
  /**
   * Removes a node's old member from the cluster, empties its mounted volume, and lets a new member join; must be idempotent. The service is
   * not running on the instance. Without it, a plan that rebuilds a member halts.
   */
  readonly rebuildMember?: (effect: EffectOf<'rebuild-member'>, call: Call) => Promise<Outcome>;
  /** The runner's checks. A run pauses between nodes if one that its plan names is missing. */
  readonly checks?: readonly Check[];
  readonly journal: Journal;
  readonly lease: Lease;
  readonly clock: Clock;
}
