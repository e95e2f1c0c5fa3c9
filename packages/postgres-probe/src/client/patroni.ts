import {
  aboutToSend,
  type Asked,
  type CallOptions,
  maxRefusalBytes,
  parseAnswer,
  textOf,
  type Transport,
  type TransportRequest,
  withinDeadline,
} from '@moult/member-probe';
import { z } from 'zod';
import { PatroniRefused } from './refusal.js';

/** How one member's Patroni is asked. */
export interface PatroniAccess {
  readonly transport: Transport;
  /** For changes, where `restapi.authentication` is set; questions need none. */
  readonly login?: { readonly name: string; readonly password: string };
  readonly deadlineMs: number;
}

/** What a member's Patroni says of itself. */
export interface PatroniStatus {
  readonly name: string;
  /** The name of its cluster. */
  readonly scope: string;
  readonly version: string;
  /** Of PostgreSQL, as Patroni has it: `running`, `starting`, `creating replica`, … */
  readonly state: string;
  /** Nobody takes over by itself, in the whole cluster. */
  readonly paused: boolean;
  /** Nobody holds the leader's lock, or the store that keeps it does not answer. */
  readonly unlocked: boolean;
  /** Present while the primary cannot reach the store, and stays primary because of `failsafe_mode`. */
  readonly failsafe?: true;
  /** Settings with a new value that PostgreSQL takes when it is started again; before Patroni 4 they have no names. Absent: none. */
  readonly pendingRestart?: readonly string[];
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
    }),
  }));

/** A member as a Patroni has it on its list, which all of them share. */
export interface ListedMember {
  readonly name: string;
  /** `leader`, `sync_standby`, `quorum_standby` or `replica`. */
  readonly role: string;
  readonly state: string;
  /** Of its PostgreSQL, `host:port`. */
  readonly address: string;
  /** False with the tag `nofailover`, or with a `failover_priority` of 0 or less. */
  readonly mayLead: boolean;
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
    })),
  );

/** As Patroni reads the tags itself: https://github.com/patroni/patroni/blob/master/patroni/tags.py */
function isBarred(tags: Readonly<Record<string, unknown>> = {}): boolean {
  const { nofailover, failover_priority: priority } = tags;
  if (nofailover !== undefined && nofailover !== null) return Boolean(nofailover);
  return Number.parseInt(String(priority), 10) <= 0;
}

/** Patroni's settings of the whole cluster, as `patronictl edit-config` shows them. */
export type ClusterSettings = Readonly<Record<string, unknown>>;

const settings: z.ZodType<ClusterSettings> = z.record(z.string(), z.unknown());

/** What the member's Patroni says of itself. Its health pages are not asked: they say yes of a replica that will never catch up. */
export function patroniStatus(access: PatroniAccess, options: CallOptions): Promise<PatroniStatus> {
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
  /** Undefined in old versions. */
  readonly name: string | undefined;
  /** PostgreSQL's `server_version_num`; undefined unless it runs. */
  readonly serverVersion: number | undefined;
}

/** Identifies a Patroni of any version. */
export function patroniIdentity(access: PatroniAccess, options: CallOptions): Promise<PatroniIdentity> {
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

/** The members that it knows. One that is away is on the list until its time to live has passed. */
export function patroniMembers(
  access: PatroniAccess,
  options: CallOptions,
): Promise<readonly ListedMember[]> {
  return ask(access, { method: 'GET', path: '/cluster' }, options, listed);
}

/** The settings of the cluster. */
export function patroniSettings(access: PatroniAccess, options: CallOptions): Promise<ClusterSettings> {
  return ask(access, { method: 'GET', path: '/config' }, options, settings);
}

/** Changes these settings and leaves the others; null takes one away. */
export function changeSettings(
  access: PatroniAccess,
  change: ClusterSettings,
  options: CallOptions,
): Promise<ClusterSettings> {
  return ask(access, { method: 'PATCH', path: '/config', body: change }, options, settings);
}

/** Has the leader hand over; answers when the other leads, or when Patroni has given up. */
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
): Promise<{ readonly asked: Asked; readonly text: string }> {
  const asked: Asked = { member: transport.label, question: `Patroni, ${method} ${path}` };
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
      if (answer.status === 200) return { asked, text: await textOf(answer, asked) };
      throw new PatroniRefused(
        asked,
        answer.status,
        await textOf(answer, asked, maxRefusalBytes).catch(() => ''),
      );
    },
  );
}
