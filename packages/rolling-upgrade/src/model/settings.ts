import { z } from 'zod';
import { type LaterStep, type StepName, stepNames } from './step-name.js';

/** Everything an operator may tune. Durations are milliseconds. */
export interface Settings {
  readonly maxUnavailable: number;
  readonly passes: number;
  readonly bakeMs: number;
  readonly canaryBakeMs: number;
  readonly pollMs: number;
  readonly freshMs: number;
  readonly maxLag: number;
  readonly maxAttempts: number;
  readonly launchAhead: 'next' | 'none';
  readonly leaseMs: number;
  readonly callMs: number;
  /** Those of steps that came later are there only where somebody set them; see {@link deadlinesOf}. */
  readonly deadlinesMs: Readonly<Record<Exclude<StepName, LaterStep>, number>> &
    Readonly<Partial<Record<LaterStep, number>>>;
}

const minute = 60_000;

/**
 * How long a step may stay unfinished before the run halts. Each is several times what the step takes when all is
 * well, so that a deadline means "look", and short enough that nobody waits an hour to learn it.
 */
const deadlinesMs: Settings['deadlinesMs'] = {
  'set-guard': minute,
  // EC2 boots in about 20 s. Missing capacity often returns within minutes, and no node is out yet.
  launch: 10 * minute,
  'test-replacement': 5 * minute,
  'save-snapshot': 5 * minute,
  'hand-over': 2 * minute,
  // The wait for the other members is part of it; the node is not out yet.
  'take-down': 10 * minute,
  // The EBS CSI driver calls an attachment stuck after 90 s; three times that.
  'detach-volume': 5 * minute,
  'move-address': 2 * minute,
  'snapshot-volume': 2 * minute,
  'attach-volume': 5 * minute,
  'mount-volume': 2 * minute,
  'start-service': 2 * minute,
  // Catching up may need a full raft snapshot over the network.
  prove: 15 * minute,
  'retire-old': 5 * minute,
  'remove-unused': 5 * minute,
  'restore-guard': 2 * minute,
};

/**
 * The same for steps that came later. They are no part of the settings' defaults: a plan is hashed with its settings, and a default
 * that is added on reading would make every plan that was stored before unreadable.
 */
const laterDeadlinesMs: Readonly<Record<LaterStep, number>> = {
  'snapshot-root': 2 * minute,
  // The new volume is made, attached and booted from; AWS's own example takes 20 s.
  'replace-root': 10 * minute,
  // The first snapshot of a large volume copies all of it. The node is back meanwhile.
  'complete-snapshot': 60 * minute,
  'check-data': 10 * minute,
  // Nothing is written meanwhile, but to stop it half-way would cost more than to wait.
  'convert-data': 60 * minute,
  // All the data goes over the network, once for each of the other members.
  'copy-data': 12 * 60 * minute,
  'restore-data': 12 * 60 * minute,
  // Deleting a large data directory takes minutes. The copy from the other members is part of `prove`.
  'rebuild-member': 10 * minute,
};

/** How long each step may stay unfinished before the run halts, in milliseconds: those that were set, and the defaults of the others. */
export function deadlinesOf({
  deadlinesMs,
}: Pick<Settings, 'deadlinesMs'>): Readonly<Record<StepName, number>> {
  return { ...laterDeadlinesMs, ...deadlinesMs };
}

/** The defaults, each with its reason. */
export const defaultSettings: Settings = {
  // More is refused for a service with a leader. For one without, it is the largest size of a wave.
  maxUnavailable: 1,
  // A sick member may look healthy for a moment: kOps rolled on until it asked for several passes in a row (kops#8078).
  passes: 3,
  // Longer than two election timeouts, so that a lost election shows up within this time.
  bakeMs: 10_000,
  // The first node shows whether the image works, so it is watched three times as long.
  canaryBakeMs: 30_000,
  // Often enough to add less than 5 % to the shortest step, and no load on the API.
  pollMs: 1_000,
  // What a member said longer ago says nothing about its present state.
  freshMs: 5_000,
  // A healthy follower is only a few entries behind, even under load.
  maxLag: 250,
  // What fails three times has a cause that a fourth attempt does not remove.
  maxAttempts: 3,
  // A machine that boots ahead has no data, no address and no vote, and saves its boot time.
  launchAhead: 'next',
  // Three times the longest call, so that a slow call does not cost a live run its lease.
  leaseMs: 60_000,
  // Every call to AWS, a machine or a member has a shorter limit of its own.
  callMs: 20_000,
  deadlinesMs,
};

const ms = z
  .int()
  .positive()
  .max(24 * 60 * minute);
const d = defaultSettings;

/** Reads settings from outside; what is left out takes its default. */
export const settingsSchema: z.ZodType<Settings> = z
  .strictObject({
    maxUnavailable: z.int().positive().default(d.maxUnavailable),
    passes: z.int().min(2, 'one pass is no proof').max(100).default(d.passes),
    bakeMs: ms.default(d.bakeMs),
    canaryBakeMs: ms.default(d.canaryBakeMs),
    pollMs: ms.default(d.pollMs),
    freshMs: ms.default(d.freshMs),
    maxLag: z.int().nonnegative().default(d.maxLag),
    maxAttempts: z.int().positive().max(10).default(d.maxAttempts),
    launchAhead: z.enum(['next', 'none']).default(d.launchAhead),
    leaseMs: ms.default(d.leaseMs),
    callMs: ms.default(d.callMs),
    deadlinesMs: z
      .partialRecord(z.enum(stepNames), ms)
      .transform((given) => ({ ...deadlinesMs, ...given }))
      .default(deadlinesMs),
  })
  .refine((s) => s.leaseMs >= 2 * s.callMs, 'leaseMs must be at least twice callMs')
  .refine((s) => s.canaryBakeMs >= s.bakeMs, 'canaryBakeMs must not be shorter than bakeMs')
  .default(defaultSettings);
