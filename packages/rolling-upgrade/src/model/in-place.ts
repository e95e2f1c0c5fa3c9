import { z } from 'zod';

/** The options of the strategy `restart`, such as a reboot or a script. */
export interface RestartOptions {
  readonly reboot?: true;
  /** The SHA-256 digest of a script that runs while the member is stopped. */
  readonly script?: string;
  /** Present if a restarted member must report the plan's version. Otherwise it must report the version that it had. */
  readonly expectsVersion?: true;
  /** The hazards of the nodes that the operator has accepted by name. The engine only records them, for a resumed run. */
  readonly acceptedLosses?: readonly string[];
}

/** Validates {@link RestartOptions}. */
export const restartOptionsSchema: z.ZodType<RestartOptions> = z.strictObject({
  reboot: z.literal(true).exactOptional(),
  script: z
    .string()
    .regex(/^[0-9a-f]{64}$/)
    .exactOptional(),
  expectsVersion: z.literal(true).exactOptional(),
  acceptedLosses: z.array(z.string()).exactOptional(),
});

/** Whether a restart stops everything on a node, and not only its member. Pure. */
export function stopsNode({ reboot, script }: RestartOptions = {}): boolean {
  return reboot === true || script !== undefined;
}

/** The systemd units of a node's member and its companions. Only the strategy `restart` observes them. */
export interface ObservedUnits {
  readonly instance: string;
  readonly at: number;
  readonly answer: { readonly kind: 'silent'; readonly because: string } | UnitStatus;
}

/** The report of an instance that has responded. Its identifiers are only compared. */
export interface UnitStatus {
  readonly kind: 'answered';
  /** Identifies the current boot. */
  readonly boot: string;
  readonly isBooting: boolean;
  /** Identifies the current start of the member's unit; null while that is stopped. */
  readonly start: string | null;
  /** The state of the member's unit and its companions' units together. */
  readonly units: 'mixed' | 'running' | 'stopped';
  /** Changes whenever one of these units restarts, or the server process within the member's unit. Present if the plan has a script. */
  readonly processes?: string;
  /** The last script that was started on the instance. Present if the plan has a script, and one was started. */
  readonly script?: ScriptStatus;
  /** The unit, or the process, of another server that uses the member's data. */
  readonly strayServer?: string;
}

/** A script on an instance. `vanished`: it has ended without an exit code, as after a reboot. */
export type ScriptStatus = { readonly token: string } & (
  | { readonly kind: 'running' | 'vanished' }
  | { readonly kind: 'exited'; readonly code: number; readonly log: string }
);
