import { aboutToSend, type CallOptions, parseAnswer, textOf, withinDeadline } from '@moult/member-probe';
import {
  type MemberRequest,
  maxRefusalBytes,
  type Transport,
  type TransportRequest,
} from '@moult/member-probe/internal';
import { z } from 'zod';
import { PatroniRefused } from './refusal.js';

/** How to reach one member's Patroni REST API. */
export interface PatroniAccess {
  readonly transport: Transport;
  /** The login for changes, if `restapi.authentication` is set. Reads need none. */
  readonly login?: { readonly name: string; readonly password: string };
  readonly deadlineMs: number;
}

/** The status that a member's Patroni reports about itself. */
export interface PatroniStatus {
  readonly name: string;
  /** The name of its cluster. */
  readonly scope: string;
  readonly version: string;
  /** PostgreSQL's state according to Patroni: `running`, `starting`, `creating replica`, … */
  readonly state: string;
  /** Whether automatic failover is paused for the whole cluster. */
  readonly paused: boolean;
  /** True if no member holds the leader lock, or the store that keeps it is unreachable. */
  readonly unlocked: boolean;
  /** Present while the primary cannot reach the store, and stays primary because of `failsafe_mode`. */
  readonly failsafe?: true;
  /** The settings whose new value needs a PostgreSQL restart; before Patroni 4 the list is empty. Omitted if no restart is pending. */
  readonly pendingRestart?: readonly string[];
  /** The current value of each limit among them that a restart would lower. Omitted if there is none. */
  readonly fallingLimits?: Readonly<Record<string, number>>;
}

const own: z.ZodType<PatroniStatus> = z
  .object({
    state: z.string(),
    pause: z.boolean().optional(),
    cluster_unlocked: z.boolean().optional(),
    failsafe_mode_is_active: z.boolean().optional(),
    pending_restart: z.boolean().optional(),
    pending_restart_reason: z.record(z.string(), z.unknown()).optional(),
    patroni: z.object({ name: z.string(), scope: z.string(), version: z.string() }),
  })
  .transform(({ patroni: { name, scope, version }, state, ...said }) => ({
    name,
    scope,
    version,
    state,
    paused: said.pause === true,
    unlocked: said.cluster_unlocked === true,
    ...(said.failsafe_mode_is_active === true && { failsafe: true as const }),
    ...(said.pending_restart === true && {
      pendingRestart: Object.keys(said.pending_restart_reason ?? {}).sort(),
      ...findFallingLimits(said.pending_restart_reason ?? {}),
    }),
  }));

const pendingChange = z.object({ old_value: z.coerce.number(), new_value: z.coerce.number() });

function findFallingLimits(reasons: Readonly<Record<string, unknown>>): Pick<PatroniStatus, 'fallingLimits'> {
  const falling = Object.entries(reasons).flatMap(([name, reason]) => {
    const change = name.startsWith('max_') ? pendingChange.safeParse(reason).data : undefined;
    return change !== undefined && change.new_value < change.old_value
      ? [[name, change.old_value] as const]
      : [];
  });
  return falling.length === 0 ? {} : { fallingLimits: Object.fromEntries(falling) };
}

/** An entry of Patroni's cluster-wide member list. */
export interface ListedMember {
  readonly name: string;
  /** `leader`, `sync_standby`, `quorum_standby` or `replica`. */
  readonly role: string;
  readonly state: string;
  /** The address of the member's PostgreSQL, as `host:port`. */
  readonly address: string;
  /** False with the tag `nofailover`, or with a `failover_priority` of 0 or less. */
  readonly mayLead: boolean;
  /** The member that the tag `replicatefrom` names. */
  readonly upstream?: string;
}

const listed: z.ZodType<readonly ListedMember[]> = z
  .object({
    members: z.array(
      z.object({
        name: z.string(),
        role: z.string(),
        state: z.string(),
        host: z.string().optional(),
        port: z.number().optional(),
        tags: z.record(z.string(), z.unknown()).optional(),
      }),
    ),
  })
  .transform(({ members }) =>
    members.map(({ name, role, state, host = '?', port = 5432, tags }) => ({
      name,
      role,
      state,
      address: `${host}:${String(port)}`,
      mayLead: !isBarred(tags),
      ...(typeof tags?.['replicatefrom'] === 'string' && { upstream: tags['replicatefrom'] }),
    })),
  );

/** Whether tags bar a member from failover, by Patroni's own logic: https://github.com/patroni/patroni/blob/master/patroni/tags.py */
function isBarred(tags: Readonly<Record<string, unknown>> = {}): boolean {
  const { nofailover, failover_priority: priority } = tags;
  if (nofailover !== undefined && nofailover !== null) return Boolean(nofailover);
  return Number.parseInt(String(priority), 10) <= 0;
}

/** Patroni's settings of the whole cluster, as `patronictl edit-config` shows them. */
export type ClusterSettings = Readonly<Record<string, unknown>>;

const settings: z.ZodType<ClusterSettings> = z.record(z.string(), z.unknown());

/** Reads a member's Patroni status. The health endpoints are not used, because they accept a replica that will never catch up. */
export function readPatroniStatus(access: PatroniAccess, options: CallOptions): Promise<PatroniStatus> {
  return ask(access, { method: 'GET', path: '/patroni' }, options, own);
}

const identity = z
  .object({
    server_version: z.number().optional(),
    patroni: z.object({ version: z.string(), name: z.string().optional() }),
  })
  .transform(({ patroni: { version, name }, server_version: serverVersion }) => ({
    version,
    name,
    serverVersion,
  }));

/** The fields that every version of Patroni reports. */
export interface PatroniIdentity {
  readonly version: string;
  /** The member's name. Old versions of Patroni do not report it. */
  readonly name: string | undefined;
  /** PostgreSQL's `server_version_num`; undefined unless it runs. */
  readonly serverVersion: number | undefined;
}

/** Identifies a Patroni of any version. */
export function readPatroniIdentity(access: PatroniAccess, options: CallOptions): Promise<PatroniIdentity> {
  return ask(access, { method: 'GET', path: '/patroni' }, options, identity);
}

/**
 * Rejects unless Patroni accepts changes from this client. It checks access first and then rejects the empty change with status 400, so
 * nothing is changed.
 */
export async function checkWriteAccess(access: PatroniAccess, options: CallOptions): Promise<void> {
  try {
    await exchange(access, { method: 'PATCH', path: '/config', body: {} }, options);
  } catch (error) {
    if (!(error instanceof PatroniRefused && error.status === 400)) throw error;
  }
}

/** Reads Patroni's member list. An absent member stays on it until its TTL expires. */
export function readPatroniMembers(
  access: PatroniAccess,
  options: CallOptions,
): Promise<readonly ListedMember[]> {
  return ask(access, { method: 'GET', path: '/cluster' }, options, listed);
}

/** Reads Patroni's dynamic configuration. */
export function readPatroniSettings(access: PatroniAccess, options: CallOptions): Promise<ClusterSettings> {
  return ask(access, { method: 'GET', path: '/config' }, options, settings);
}

/** Patches Patroni's dynamic configuration. Null removes a setting. */
export function changeSettings(
  access: PatroniAccess,
  change: ClusterSettings,
  options: CallOptions,
): Promise<ClusterSettings> {
  return ask(access, { method: 'PATCH', path: '/config', body: change }, options, settings);
}

/** Requests a switchover. Resolves when the candidate leads, and rejects if Patroni gives up. */
export async function switchOver(
  access: PatroniAccess,
  { from, to }: { readonly from: string; readonly to: string },
  options: CallOptions,
): Promise<void> {
  await exchange(
    access,
    { method: 'POST', path: '/switchover', body: { leader: from, candidate: to } },
    options,
  );
}

/** Restarts the member's PostgreSQL, and resolves when it runs again. The deadline replaces `primary_start_timeout`, which is meant for crashes. */
export async function restartMember(access: PatroniAccess, options: CallOptions): Promise<void> {
  const timeout = Math.ceil((options.deadlineMs ?? access.deadlineMs) / 1_000);
  await exchange(access, { method: 'POST', path: '/restart', body: { timeout } }, options);
}

/** Makes the member's Patroni write PostgreSQL's configuration and reload it, in its next loop. */
export async function reloadMember(access: PatroniAccess, options: CallOptions): Promise<void> {
  await exchange(access, { method: 'POST', path: '/reload', body: {} }, options);
}

interface Question {
  readonly method: TransportRequest['method'];
  readonly path: string;
  readonly body?: unknown;
}

async function ask<T>(
  access: PatroniAccess,
  question: Question,
  options: CallOptions,
  schema: z.ZodType<T>,
): Promise<T> {
  return parseAnswer(await exchange(access, question, options), schema);
}

function exchange(
  { transport, login, deadlineMs }: PatroniAccess,
  { method, path, body }: Question,
  options: CallOptions,
): Promise<{ readonly asked: MemberRequest; readonly text: string }> {
  const asked: MemberRequest = { member: transport.label, question: `Patroni, ${method} ${path}` };
  return withinDeadline(
    asked,
    { ...options, deadlineMs: options.deadlineMs ?? deadlineMs },
    async (signal) => {
      const secret =
        login === undefined || method === 'GET'
          ? {}
          : {
              authorization: `Basic ${Buffer.from(`${login.name}:${login.password}`).toString('base64')}`,
            };
      aboutToSend(options);
      const answer = await transport.request({
        method,
        path,
        headers: { ...secret, 'content-type': 'application/json' },
        body: body === undefined ? null : JSON.stringify(body),
        signal,
      });
      if (answer.status === 200 || (answer.status === 202 && path === '/reload'))
        return { asked, text: await textOf(answer, asked) };
      throw new PatroniRefused(
        asked,
        answer.status,
        await textOf(answer, asked, maxRefusalBytes).catch(() => ''),
      );
    },
  );
}
