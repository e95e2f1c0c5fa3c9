import { z } from 'zod';
import { type LaterStep, type StepName, stepNames } from './step-name.js';

/** The engine's tunable settings. Durations are in milliseconds. */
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
  /**
   * The deadline of one query to a member, without the round trips to it. Omit for the service's own default. It is not filled in, because
   * a plan's hash covers its settings.
   */
  readonly memberMs?: number;
  /** Deadlines by step. Those of a `LaterStep` are present only if set explicitly; see `deadlinesOf`. */
  readonly deadlinesMs: Readonly<Record<Exclude<StepName, LaterStep>, number>> &
    Readonly<Partial<Record<LaterStep, number>>>;
}

const minute = 60_000;

/**
 * How long a step may take before the run halts. Each deadline is several times the step's normal duration, yet short enough to report a
 * problem promptly.
 */
const deadlinesMs: Settings['deadlinesMs'] = {
  'set-guard': minute,
  // EC2 boots in about 20 s. Missing capacity often returns within minutes, and no node is down yet.
  launch: 10 * minute,
  'test-replacement': 5 * minute,
  'save-snapshot': 5 * minute,
  'hand-over': 2 * minute,
  // Includes waiting for the other members to be healthy, during which the node to be stopped is still up.
  'take-down': 10 * minute,
  // About three times the 90 s after which the EBS CSI driver considers an attachment stuck.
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
 * The default deadlines of steps that were added later. They are kept out of the default settings because a plan's hash covers its
 * settings: adding a default while parsing would invalidate every stored plan.
 */
const laterDeadlinesMs: Readonly<Record<LaterStep, number>> = {
  'snapshot-root': 2 * minute,
  // Covers creating, attaching and booting the new volume. AWS's own example takes 20 s.
  'replace-root': 10 * minute,
  // The first snapshot of a large volume copies all of it. The node is already serving again meanwhile.
  'complete-snapshot': 60 * minute,
  // Installing packages takes a few minutes. The script keeps running after the deadline, and a resumed run reads its exit code.
  'run-script': 30 * minute,
  // A virtual machine reboots within a minute or two. Bare metal needs a higher deadline.
  reboot: 10 * minute,
  'finish-restart': 2 * minute,
  // Includes the load balancer's deregistration delay, which is five minutes by default.
  'enter-standby': 15 * minute,
  // Covers the boot, and user data that installs the service.
  'identify-successor': 15 * minute,
  'withdraw-member': 5 * minute,
  // Includes the deregistration delay, and the group's lifecycle hooks.
  'terminate-successor': 15 * minute,
  'remove-peer': 5 * minute,
  'exit-standby': 10 * minute,
  'check-data': 10 * minute,
  // Writes are unavailable meanwhile, but interrupting the conversion would cost more than waiting.
  'convert-data': 60 * minute,
  // All the data goes over the network, once for each of the other members.
  'copy-data': 12 * 60 * minute,
  'restore-data': 12 * 60 * minute,
  // Deleting a large data directory takes minutes. The copy from the other members is part of `prove`.
  'rebuild-member': 10 * minute,
  'add-member': 10 * minute,
  // Includes the copy from the other members, whose progress restarts it.
  'promote-member': 15 * minute,
  'remove-member': 5 * minute,
  // Each member may have to rewrite all its data.
  'finish-resize': 12 * 60 * minute,
  // These cover the wait before a call. Once it is sent, its own timeout is added.
  'before-run': 2 * minute,
  'before-stop': 10 * minute,
  // A member may replay its log before it answers.
  'after-start': 15 * minute,
  'after-catch-up': 2 * minute,
  'after-run': 2 * minute,
  'undo-calls': 2 * minute,
};

/** The deadline (ms) of every step: the configured value, or else its default. */
export function deadlinesOf({
  deadlinesMs,
}: Pick<Settings, 'deadlinesMs'>): Readonly<Record<StepName, number>> {
  return { ...laterDeadlinesMs, ...deadlinesMs };
}

/** The engine's default settings. */
export const defaultSettings: Settings = {
  // A higher value is refused for a service with a leader. For a leaderless one, it is the maximum size of a wave.
  maxUnavailable: 1,
  // A failing member may look healthy for a moment, which is why kOps also requires consecutive passes (kops#8078).
  passes: 3,
  // Longer than two election timeouts, so that a lost election shows up within this time.
  bakeMs: 10_000,
  // The first node shows whether the image works, so it is monitored three times as long.
  canaryBakeMs: 30_000,
  // Frequent enough to add less than 5 % to the shortest step, without loading the API.
  pollMs: 1_000,
  // An older status says little about a member's current state.
  freshMs: 5_000,
  // A healthy follower is only a few entries behind. A higher value does not raise the limit in the health check of a driver.
  maxLag: 250,
  // A failure that occurs three times has a cause that a fourth attempt will not fix.
  maxAttempts: 3,
  // Launching ahead saves the boot time, and is safe because the instance has no data, address or vote yet.
  launchAhead: 'next',
  // Three times the longest call, so that a slow call does not cost a live run its lease.
  leaseMs: 60_000,
  // Every call to AWS, an instance or a member has its own shorter timeout.
  callMs: 20_000,
  deadlinesMs,
};

const ms = z
  .int()
  .positive()
  .max(24 * 60 * minute);
const d = defaultSettings;

/** The deadlines of some steps (ms). */
export type Deadlines = Readonly<Partial<Record<StepName, number>>>;

/** Validates {@link Deadlines}. */
export const deadlinesSchema: z.ZodType<Deadlines> = z.partialRecord(z.enum(stepNames), ms);

/** Validates {@link Settings}, and fills in the defaults of omitted ones. */
export const settingsSchema: z.ZodType<Settings> = z
  .strictObject({
    maxUnavailable: z.int().positive().default(d.maxUnavailable),
    passes: z.int().min(2, 'must be at least 2').max(100).default(d.passes),
    bakeMs: ms.default(d.bakeMs),
    canaryBakeMs: ms.default(d.canaryBakeMs),
    pollMs: ms.default(d.pollMs),
    freshMs: ms.default(d.freshMs),
    maxLag: z.int().nonnegative().default(d.maxLag),
    maxAttempts: z.int().positive().max(10).default(d.maxAttempts),
    launchAhead: z.enum(['next', 'none']).default(d.launchAhead),
    leaseMs: ms.default(d.leaseMs),
    callMs: ms.default(d.callMs),
    memberMs: ms.exactOptional(),
    deadlinesMs: deadlinesSchema.transform((given) => ({ ...deadlinesMs, ...given })).default(deadlinesMs),
  })
  .refine((s) => s.leaseMs >= 2 * s.callMs, 'leaseMs must be at least twice callMs')
  // Otherwise one member that hangs would make every observation stale.
  .refine((s) => s.freshMs >= 2 * (s.memberMs ?? 0), 'freshMs must be at least twice memberMs')
  .refine((s) => s.canaryBakeMs >= s.bakeMs, 'canaryBakeMs must not be shorter than bakeMs')
  .default(defaultSettings);
