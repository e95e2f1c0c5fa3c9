import type { CallOptions } from '@moult/member-probe';
import type { ObservedGuard, ObservedService } from '@moult/rolling-upgrade/internal';
import { DeadlinePassed, poll } from '@moult/service';
import type { PostgresClient } from '../client/client.js';
import type { ClusterSettings } from '../client/patroni.js';
import type { MemberFacts } from '../gather/observation.js';
import { type ClusterOrigin, formatPatronictl } from '../health/printed-commands.js';

/**
 * The Patroni setting for how long the primary retains WAL for an absent member.
 * https://patroni.readthedocs.io/en/latest/dynamic_configuration.html
 */
const setting = 'member_slots_ttl';

/** Patroni's default for `member_slots_ttl`. */
const defaultSeconds = 1_800;

/**
 * How long the primary retains WAL for an absent member during an upgrade (s). Two hours is longer than a node's replacement takes, and
 * short enough that WAL does not fill the volume if the upgrade halts.
 */
const guardSeconds = 7_200;

/** The outcome of changing the WAL retention. */
export type GuardOutcome = { readonly kind: 'done' } | { readonly kind: 'changed-meanwhile' };

/** Whether the primary retains WAL long enough for a member that is being replaced. `unread` if there is no primary. */
export function guardIn(settings: ClusterSettings | undefined): ObservedGuard {
  if (settings === undefined) return { kind: 'unread' };
  const value = settings[setting];
  return { kind: secondsOf(value) >= guardSeconds ? 'on' : 'off', settings: { [setting]: textOf(value) } };
}

/** How long the primary retains WAL for an absent member during a run, according to one member's copy of the settings. */
export function retentionOf(
  member: MemberFacts | undefined,
  origin: ClusterOrigin,
): Pick<ObservedService, 'catchUp'> {
  if (member === undefined) return {};
  // A plan only warns, because existing definitions give `prove` hours for the index check, during which the member is up.
  const windowMs = Math.max(guardSeconds, secondsOf(member.settings[setting])) * 1_000;
  const { name, scope } = member.patroni;
  const raise = formatPatronictl(
    origin,
    'edit-config',
    scope,
    '--force',
    '--quiet',
    '-s',
    `${setting}=SECONDS`,
  );
  return {
    catchUp: {
      node: name,
      setting,
      windowMs,
      remedy: `To raise it, run "${raise}" on ${name}`,
      warnsOnly: true,
    },
  };
}

/** Raises the WAL retention, provided that the setting is still `found`. Does nothing if it is already long enough. */
export async function setGuard(
  client: PostgresClient,
  found: Readonly<Record<string, string>>,
  options: CallOptions,
): Promise<GuardOutcome> {
  const now = (await client.settings(options))[setting];
  if (secondsOf(now) >= guardSeconds) return { kind: 'done' };
  if (textOf(now) !== found[setting]) return { kind: 'changed-meanwhile' };
  await storeRetention(client, guardSeconds, options);
  return { kind: 'done' };
}

/** Restores the previous WAL retention, or removes the setting if it was unset. */
export async function restoreGuard(
  client: PostgresClient,
  settings: Readonly<Record<string, string>>,
  options: CallOptions,
): Promise<GuardOutcome> {
  const before = settings[setting] ?? 'null';
  const now = (await client.settings(options))[setting];
  if (textOf(now) !== before) await storeRetention(client, JSON.parse(before), options);
  return { kind: 'done' };
}

/** How long a member may report the old value (ms): Patroni's default `loop_wait`. */
const staleMs = 10_000;

/** Stores the setting, and waits until the member reports it. Patroni answers from a copy, which its next cycle refreshes. */
async function storeRetention(client: PostgresClient, value: unknown, options: CallOptions): Promise<void> {
  await client.changeSettings({ [setting]: value }, options);
  await poll(
    async () =>
      textOf((await client.settings(options))[setting]) === textOf(value)
        ? { kind: 'done', value }
        : { kind: 'not-yet', because: 'it reports the old value' },
    { what: `Patroni to apply ${setting}`, everyMs: 50, deadlineMs: staleMs, isFatal: () => true },
  ).catch((error: unknown) => {
    // The change is stored, and the run's next observations decide whether it holds.
    if (!(error instanceof DeadlinePassed)) throw error;
  });
}

/** Serializes a setting as JSON, so that `30` and `"30"` stay distinct. An unset value gives `null`. */
function textOf(value: unknown): string {
  return JSON.stringify(value ?? null);
}

const unitSeconds: Readonly<Record<string, number>> = { ms: 0.001, s: 1, min: 60, h: 3_600, d: 86_400 };

/** Parses a duration as Patroni does: seconds, or a number with PostgreSQL's units. Anything else gives the default. */
function secondsOf(value: unknown): number {
  const [, amount = '', unit = 's'] = /^\s*(\d+)\s*(ms|s|min|h|d)?\s*$/.exec(String(value)) ?? [];
  return amount === '' ? defaultSeconds : Number(amount) * (unitSeconds[unit] ?? 1);
}
