import type { Effect, GroupEffect } from '../journal/effect.js';
import type { Journal } from '../journal/journal.js';
import type { Lease } from '../journal/lease.js';
import type { ObservedUnits } from '../model/in-place.js';
import type { ObservedCloud, ObservedGuest, ObservedService } from '../model/observation.js';
import type { RootsQuery, ObservedRoots } from '../model/roots.js';
import type { ObservedScalingGroup } from '../model/scaling-group.js';
import type { ServiceDriver } from './service-driver.js';
import type { Check } from './check.js';
import type { Call } from './call.js';
import type { Outcome } from './outcome.js';

/** The effect type for one `kind`. */
export type EffectOf<Kind extends Effect['kind']> = Extract<Effect, { readonly kind: Kind }>;

/** The port for instances, which the engine owns and finds by tags. */
export interface Machines {
  /** Launches an instance, or returns the one already launched with this token. The result's `instance` is its id. */
  launch(effect: EffectOf<'launch'>, call: Call): Promise<Outcome>;
  /** Stops an instance with a clean shutdown. Done once it is stopping. */
  stop(effect: EffectOf<'stop-instance'>, call: Call): Promise<Outcome>;
  /** Terminates an instance. Refused if that would delete a data volume; done if it is already gone. */
  terminate(effect: EffectOf<'terminate'>, call: Call): Promise<Outcome>;
}

/** The port for data volumes and service addresses. Terraform owns them; the engine only moves them. */
export interface Attachments {
  /** Detaches from the named instance only, and never by force. */
  detach(effect: EffectOf<'detach-volume'>, call: Call): Promise<Outcome>;
  /** Returns `again` while another instance has the volume, also during its detach: a volume never has two attachments. */
  attach(effect: EffectOf<'attach-volume'>, call: Call): Promise<Outcome>;
  /**
   * Takes a snapshot tagged with the plan and token, or returns the plan's existing one. With `per: 'attempt'`, only one with this token is
   * reused.
   */
  snapshot(effect: EffectOf<'snapshot-volume'>, call: Call): Promise<Outcome>;
  /** Assigns the address to the instance, reassigning it if another instance has it. */
  moveAddress(effect: EffectOf<'move-address'>, call: Call): Promise<Outcome>;
}

/**
 * The operations inside an instance. A call with `root` set targets an image that was not built for Moult: its service may have started by
 * itself, on an empty directory if the data volume was not mounted.
 */
export interface Guests {
  /**
   * Stops the service with SIGTERM (never `leave`), and unmounts the volume. The result `unmounted: 'yes'` confirms that all data
   * is flushed; the snapshot and the attach then start while the volume is still being detached.
   */
  stopService(effect: EffectOf<'stop-service'>, call: Call): Promise<Outcome>;
  /**
   * Mounts a volume by its id. Formats it only if that is allowed, it is blank, and its tag shows that it was never initialised; then
   * writes the identity file. With `root`: first stops a service that is running without its data, makes the mount persist across reboots,
   * and writes nothing to the volume.
   */
  mount(effect: EffectOf<'mount-volume'>, call: Call): Promise<Outcome>;
  startService(effect: EffectOf<'start-service'>, call: Call): Promise<Outcome>;
  /**
   * Makes a member check, convert, copy or restore its data. Returns `again` while that is in progress. A failed conversion leaves the data
   * and the service unchanged, and returns `refused`. Omit if conversions are unsupported; a plan that needs one is then refused.
   */
  convertData?(effect: EffectOf<'convert-data'>, call: Call): Promise<Outcome>;
}

/** The port for root volumes. Only the strategy `replace-root-volume` needs it. */
export interface Roots {
  /** Observes resources by id. The result is eventually consistent. */
  look(asked: RootsQuery): Promise<ObservedRoots>;
  /** Snapshots a root volume, or returns the snapshot already taken with this token. The result's `snapshot` is its id. */
  snapshot(effect: EffectOf<'snapshot-root'>, call: Call): Promise<Outcome>;
  /**
   * Starts replacing the root volume of a running instance, or returns the task already started with this token. The result's `task` is its
   * id. The old volume is kept, and the new one gets its tags.
   */
  replace(effect: EffectOf<'replace-root'>, call: Call): Promise<Outcome>;
  /** Deletes a replaced root volume. Refused while it is attached; done if it is already gone. */
  remove(effect: EffectOf<'remove-root'>, call: Call): Promise<Outcome>;
}

/** The port for the strategy `restart`. It changes no instance's configuration, and unmounts no volume. */
export interface Restarts {
  /** Queries each instance directly. `withProcesses` adds the fields that a plan with a script needs. */
  look(instances: readonly string[], withProcesses: boolean): Promise<readonly ObservedUnits[]>;
  /**
   * Restarts, stops or starts units, or reboots. Refused if the member would leave its cluster, or start without its data. A restart and a
   * reboot are done once they have begun.
   */
  control(
    effect: EffectOf<'reboot' | 'restart-unit' | 'start-units' | 'stop-units'>,
    call: Call,
  ): Promise<Outcome>;
  /** Snapshots the instance's volumes, once per token. The result has `snapshot`, that of the node's own volume, and `all`. */
  snapshot(effect: EffectOf<'snapshot-instance'>, call: Call): Promise<Outcome>;
  /** Starts the script, once per token, so that it outlives the runner. The result's `token` identifies it in observations. */
  runScript(effect: EffectOf<'run-script'>, call: Call): Promise<Outcome>;
}

/** The port for the strategy `group`: one Auto Scaling group, and the members on its instances. */
export interface ScalingGroup {
  /**
   * Observes the group, and identifies the members of new instances, which the other ports can reach from then on. They keep reaching the
   * nodes in `members`, even those that have left the group.
   */
  look(members: readonly string[]): Promise<ObservedScalingGroup>;
  /** Suspends these processes. That is always safe, so it is not journaled. */
  suspend(processes: readonly string[]): Promise<void>;
  /** Makes one change. It is done once AWS has accepted it, or if it is in effect already. */
  change(effect: GroupEffect, call: Call): Promise<Outcome>;
}

/** The read-only port for the state of the cloud and the instances. */
export interface Observer {
  /** Finds resources by tags and ids; the result is eventually consistent. If `nodes` is given, the instances of other nodes may be omitted. */
  cloud(cluster: string, volumes: readonly string[], nodes?: readonly string[]): Promise<ObservedCloud>;
  /**
   * Queries each instance directly. Under `replace-root-volume`, `roots` maps each instance to its root volume, which determines the
   * expected SSH host key.
   */
  guests(
    instances: readonly string[],
    roots?: ReadonlyMap<string, string>,
  ): Promise<readonly ObservedGuest[]>;
  /** The measured round trip to the instances (ms). The limit on an observation's age grows with it. */
  roundTripMs?(): number;
}

/** The source of time. `now` (ms) must not go backwards during a run. */
export interface Clock {
  now(): number;
  /** Sleeps for about `ms`, with jitter. A stop request may wake it early. */
  sleep(ms: number): Promise<void>;
}

/** All the interfaces through which a run performs I/O. */
export interface Ports {
  readonly machines: Machines;
  /** Attaches and detaches each node's data volume and address. */
  readonly belongings: Attachments;
  readonly guests: Guests;
  readonly driver: ServiceDriver;
  /** Observes the cloud and the instances. */
  readonly eyes: Observer;
  /** Omit if root volume replacement is unsupported; a plan that needs it is then refused. */
  readonly roots?: Roots;
  /** Omit if the strategy `restart` is unsupported; a run that needs it then halts before it stops a member. */
  readonly restarts?: Restarts;
  /** Omit if the strategy `group` is unsupported; a run that needs it then halts before it changes the group. */
  readonly scalingGroup?: ScalingGroup;
  /**
   * Removes a node's old member from the cluster, empties its mounted volume, and lets a new member join; must be idempotent. The service is
   * not running on the instance. Without it, a plan that rebuilds a member halts.
   */
  readonly rebuildMember?: (effect: EffectOf<'rebuild-member'>, call: Call) => Promise<Outcome>;
  /** Adds a member without a vote, promotes it, or removes one; must be idempotent. Without it, a resize halts. */
  readonly changeMember?: (effect: EffectOf<'change-member'>, call: Call) => Promise<Outcome>;
  /** Makes the driver use a raised `memberMs` from now on; must be idempotent. Without it, the driver keeps its deadlines. */
  readonly setMemberMs?: (ms: number) => void;
  /** Adds the problems that the driver cannot see, such as those in a crashed member's log. It must not change any member's health. */
  readonly addProblems?: (seen: ObservedService) => ObservedService;
  /** The runner's checks. A run pauses between nodes if one that its plan names is missing. */
  readonly checks?: readonly Check[];
  readonly journal: Journal;
  readonly lease: Lease;
  readonly clock: Clock;
}
