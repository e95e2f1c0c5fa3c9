import { type CallOptions, parseAnswer } from '@moult/member-probe';
import { goDurationMs } from '@moult/member-probe/internal';
import { z } from 'zod';
import { ask, askFor, type Caller } from './ask.js';

/** Autopilot's view of one server. It lags, so an outage of a second may never appear in it. */
interface AutopilotServer {
  readonly id: string;
  readonly name: string;
  readonly healthy: boolean;
  readonly voter: boolean;
  readonly leader: boolean;
  readonly version: string;
  readonly serfStatus: string;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Milliseconds since the server's last contact with the leader, or null if the leader does not know (Consul prints -1ns). */
  readonly lastContactMs: number | null;
  /** When its health last changed, as Consul prints it (RFC 3339). */
  readonly stableSince: string;
}

/** Autopilot's health report on all servers, from the leader. */
export interface AutopilotHealth {
  readonly healthy: boolean;
  readonly failureTolerance: number;
  readonly servers: readonly AutopilotServer[];
}

const lastContact = z.string().transform((text) => {
  const ms = goDurationMs(text);
  return ms === null || ms < 0 ? null : ms;
});
const index = z.number().int().nonnegative();

const health: z.ZodType<AutopilotHealth> = z
  .object({
    Healthy: z.boolean(),
    FailureTolerance: z.number().int(),
    Servers: z
      .array(
        z.object({
          ID: z.string(),
          Name: z.string(),
          Healthy: z.boolean(),
          Voter: z.boolean(),
          Leader: z.boolean(),
          Version: z.string(),
          SerfStatus: z.string(),
          LastIndex: index,
          LastTerm: index,
          LastContact: lastContact,
          StableSince: z.string(),
        }),
      )
      // The list of servers may be null, because Go serializes an empty list that way.
      .nullable(),
  })
  .transform(({ Healthy, FailureTolerance, Servers }) => ({
    healthy: Healthy,
    failureTolerance: FailureTolerance,
    servers: (Servers ?? []).map((one) => ({
      id: one.ID,
      name: one.Name,
      healthy: one.Healthy,
      voter: one.Voter,
      leader: one.Leader,
      version: one.Version,
      serfStatus: one.SerfStatus,
      lastIndex: one.LastIndex,
      lastTerm: one.LastTerm,
      lastContactMs: one.LastContact,
      stableSince: one.StableSince,
    })),
  }));

/** Reads autopilot's health report. Status 429 means that a server is unhealthy; the body is still the report. */
export async function readAutopilotHealth(caller: Caller, options: CallOptions): Promise<AutopilotHealth> {
  const answer = await ask(caller, {
    ...options,
    method: 'GET',
    path: '/v1/operator/autopilot/health',
    accept: [429],
  });
  return parseAnswer(answer, health);
}

/** Autopilot's state, which newer Consul versions provide in addition to the health report. */
export type AutopilotState =
  | { readonly kind: 'unsupported' }
  | {
      readonly kind: 'state';
      readonly healthy: boolean;
      readonly failureTolerance: number;
      /** How many servers could fail if the non-voters were promoted in time. */
      readonly optimisticFailureTolerance: number;
      /** The leader's Raft ID. `voters` holds Raft IDs, too. */
      readonly leader: string;
      readonly voters: readonly string[];
    };

const state = z.object({
  Healthy: z.boolean(),
  FailureTolerance: z.number().int(),
  OptimisticFailureTolerance: z.number().int(),
  Leader: z.string(),
  Voters: z.array(z.string()).nullable(),
});

/** Autopilot's state, since Consul 1.9; earlier versions answer 404, which is `unsupported`. */
export async function readAutopilotState(caller: Caller, options: CallOptions): Promise<AutopilotState> {
  const path = '/v1/operator/autopilot/state';
  const answer = await ask(caller, { ...options, method: 'GET', path, accept: [404] });
  if (answer.status === 404) return { kind: 'unsupported' };
  const read = parseAnswer(answer, state);
  return {
    kind: 'state',
    healthy: read.Healthy,
    failureTolerance: read.FailureTolerance,
    optimisticFailureTolerance: read.OptimisticFailureTolerance,
    leader: read.Leader,
    voters: read.Voters ?? [],
  };
}

/** Autopilot's settings. */
export interface AutopilotConfiguration {
  readonly cleanupDeadServers: boolean;
  /** null when the version has no such setting. */
  readonly minQuorum: number | null;
  readonly modifyIndex: number;
  /**
   * The complete configuration as it was read, for writing back. A write replaces the whole configuration, so omitted fields become zero:
   * with Consul 1.8.7, writing a single field set LastContactThreshold to 0s, which made every follower unhealthy.
   */
  readonly raw: Readonly<Record<string, unknown>>;
}

const configuration: z.ZodType<AutopilotConfiguration> = z
  .looseObject({
    CleanupDeadServers: z.boolean(),
    MinQuorum: z.number().int().nonnegative().optional(),
    ModifyIndex: index,
  })
  .transform((raw) => ({
    cleanupDeadServers: raw.CleanupDeadServers,
    minQuorum: raw.MinQuorum ?? null,
    modifyIndex: raw.ModifyIndex,
    raw,
  }));

const configurationPath = '/v1/operator/autopilot/configuration';

/** A cheap consistent read that any token may make. The leader responds only after it has applied its whole log. */
const barrier = '/v1/catalog/service/consul?consistent';

/**
 * Reads autopilot's settings from the leader. Consul serves them without a consistency check, and with 1.8.7 a newly elected leader
 * returned stale values, so a consistent read comes first as a barrier.
 */
export async function readAutopilotConfiguration(
  caller: Caller,
  options: CallOptions,
): Promise<AutopilotConfiguration> {
  await ask(caller, { ...options, method: 'GET', path: barrier });
  return askFor(caller, { ...options, method: 'GET', path: configurationPath }, configuration);
}

/** The autopilot settings that Moult changes. */
export interface AutopilotChange {
  readonly cleanupDeadServers: boolean;
  /** Null leaves MinQuorum unchanged. */
  readonly minQuorum: number | null;
}

/**
 * Changes two settings and keeps the others, with a compare-and-set on the index at which they were read. Returns `lost`, and changes
 * nothing, if another client wrote in between.
 */
export async function setAutopilotConfiguration(
  caller: Caller,
  read: AutopilotConfiguration,
  change: AutopilotChange,
  options: CallOptions,
): Promise<'written' | 'lost'> {
  const body = JSON.stringify({
    ...read.raw,
    CleanupDeadServers: change.cleanupDeadServers,
    ...(change.minQuorum !== null && { MinQuorum: change.minQuorum }),
  });
  const path = `${configurationPath}?cas=${String(read.modifyIndex)}`;
  const written = await askFor(caller, { ...options, method: 'PUT', path, body }, z.boolean());
  return written ? 'written' : 'lost';
}
