import type { CallOptions } from '@moult/member-probe';
import { z } from 'zod';
import type { AutopilotChange, AutopilotConfiguration } from '../client/autopilot.js';
import type { ConsulClient } from '../client/client.js';

/**
 * The two autopilot settings that Moult changes so that Consul does not remove a server during its replacement. They are strings, for the
 * run journal. The caller must record them before the change, because nothing else keeps the values to restore.
 */
export interface GuardSettings {
  readonly CleanupDeadServers: 'true' | 'false';
  /** Omitted before Consul 1.7, which has no such setting. */
  readonly MinQuorum?: string;
}

/** Parses the autopilot settings that were saved in the run journal, to be restored after the upgrade. */
export const guardSettingsSchema: z.ZodType<GuardSettings> = z
  .strictObject({
    CleanupDeadServers: z.enum(['true', 'false']),
    MinQuorum: z.string().regex(/^\d+$/, 'expected digits').optional(),
  })
  .transform(({ CleanupDeadServers, MinQuorum }) => ({
    CleanupDeadServers,
    ...(MinQuorum !== undefined && { MinQuorum }),
  }));

/** The current state of the removal guard: the autopilot settings that keep Consul from removing an absent server. `on` means that they do. */
export interface GuardFound {
  readonly kind: 'on' | 'off';
  readonly settings: GuardSettings;
  /** Whether autopilot moves votes to servers of a newer version (Enterprise). Omitted if Consul does not report it. */
  readonly upgradeMigration?: 'on' | 'off';
}

/** The outcome of a change. `changed-meanwhile`: the settings differ from those that the caller read, so it must read them again. */
export type GuardOutcome =
  | { readonly kind: 'done'; readonly settings: GuardSettings }
  | { readonly kind: 'changed-meanwhile'; readonly now: GuardSettings }
  | { readonly kind: 'contended'; readonly attempts: number };

/** Attempts at the compare-and-set. Five conflicts in a row mean that another client keeps rewriting the settings. */
const maxAttempts = 5;

/** Reads from the leader whether autopilot is currently configured to keep an absent server (the removal guard). */
export async function readGuard(client: ConsulClient, options: CallOptions = {}): Promise<GuardFound> {
  const read = await client.autopilotConfiguration(options);
  const settings = settingsOf(read);
  const isDisabled = read.raw['DisableUpgradeMigration'];
  return {
    kind: isOn(settings) ? 'on' : 'off',
    settings,
    ...(typeof isDisabled === 'boolean' ? { upgradeMigration: isDisabled ? 'off' : 'on' } : {}),
  };
}

/**
 * Stops autopilot from removing an absent server, provided that its settings still equal `found`. Does nothing if dead server cleanup is
 * already off. As a second safeguard, MinQuorum is set to `voters`, below which autopilot removes no server.
 */
export function setGuard(
  client: ConsulClient,
  { found, voters }: { readonly found: GuardSettings; readonly voters: number },
  options: CallOptions = {},
): Promise<GuardOutcome> {
  return change(client, options, (now) => {
    if (isOn(now)) return 'already';
    if (!isSame(now, found)) return 'not-as-found';
    return { cleanupDeadServers: false, minQuorum: now.MinQuorum === undefined ? null : voters };
  });
}

/**
 * Restores autopilot's CleanupDeadServers and MinQuorum, whatever their current values, and leaves its other settings unchanged.
 * Idempotent.
 */
export function restoreGuard(
  client: ConsulClient,
  settings: GuardSettings,
  options: CallOptions = {},
): Promise<GuardOutcome> {
  return change(client, options, (now) => {
    if (isSame(now, settings)) return 'already';
    return {
      cleanupDeadServers: settings.CleanupDeadServers === 'true',
      minQuorum: settings.MinQuorum === undefined ? null : Number(settings.MinQuorum),
    };
  });
}

type GuardDecision = AutopilotChange | 'already' | 'not-as-found';

/** Reads autopilot's settings, lets `decide` choose new ones, and writes them with compare-and-set. After a conflict it starts again. */
async function change(
  client: ConsulClient,
  options: CallOptions,
  decide: (now: GuardSettings) => GuardDecision,
): Promise<GuardOutcome> {
  for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
    const read = await client.autopilotConfiguration(options);
    const now = settingsOf(read);
    const request = decide(now);
    if (request === 'already') return { kind: 'done', settings: now };
    if (request === 'not-as-found') return { kind: 'changed-meanwhile', now };
    if ((await client.setAutopilotConfiguration(read, request, options)) === 'written') {
      return { kind: 'done', settings: settingsAfter(request, now) };
    }
  }
  return { kind: 'contended', attempts: maxAttempts };
}

function settingsOf({ cleanupDeadServers, minQuorum }: AutopilotConfiguration): GuardSettings {
  return {
    CleanupDeadServers: cleanupDeadServers ? 'true' : 'false',
    ...(minQuorum !== null && { MinQuorum: String(minQuorum) }),
  };
}

function settingsAfter(
  { cleanupDeadServers, minQuorum }: AutopilotChange,
  before: GuardSettings,
): GuardSettings {
  return {
    ...before,
    CleanupDeadServers: cleanupDeadServers ? 'true' : 'false',
    ...(minQuorum !== null && { MinQuorum: String(minQuorum) }),
  };
}

function isOn({ CleanupDeadServers }: GuardSettings): boolean {
  return CleanupDeadServers === 'false';
}

function isSame(a: GuardSettings, b: GuardSettings): boolean {
  return a.CleanupDeadServers === b.CleanupDeadServers && a.MinQuorum === b.MinQuorum;
}
