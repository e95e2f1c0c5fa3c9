import { setTimeout as sleep } from 'node:timers/promises';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { AdoptionSupport, ClusterHealth } from '@moult/service';
import { connectionOf, memberObserver, type MemberReach } from '../cluster/member-reach.js';
import type { AdoptableService } from '../cluster/services.js';
import { type Finding, returningStrategies } from './finding.js';
import { reasonOf } from './member-api.js';

/** How often the members' health is queried before problems are reported, because the first query may come too soon after an election. */
const maxObservations = 3;
const pauseMs = 1_500;

/**
 * Builds the finding for a member that responds but does not report its name. `configuration` lists the configuration files on its command
 * line. Pure.
 */
export function identityFailure(
  adoption: AdoptionSupport,
  error: unknown,
  { node, configuration }: { readonly node: string; readonly configuration: readonly string[] },
): Finding {
  const explained = adoption.explain?.(error, configuration);
  if (explained !== undefined) return { kind: 'refused', node, ...explained };
  const says = `its member does not report its identity: ${reasonOf(error)}.`;
  return isDenied(error)
    ? accessDenied(adoption, node, says)
    : { kind: 'refused', reason: 'member-unidentified', node, says };
}

function isDenied(error: unknown): boolean {
  return error instanceof Error && 'heard' in error && error.heard === 'no-rights';
}

function accessDenied({ login }: AdoptionSupport, node: string, says: string): Finding {
  return {
    kind: 'refused',
    reason: 'not-let-in',
    node,
    says,
    ...(login === undefined ? {} : { next: login.advice }),
  };
}

/** The kind of client that the service allows to read a key; `unknown` if no member responded. */
export type Readers = 'everybody' | 'with-certificate' | 'who-logs-in' | 'unknown';

/** The members' health, and any problems that make it unsafe to stop a member. */
export interface MemberFindings {
  readonly members: ClusterHealth['members'];
  readonly readers: Readers;
  readonly findings: readonly Finding[];
}

/** Queries the members for their health, and for settings that make an upgrade unsafe. */
export async function askMembers(service: AdoptableService, reach: MemberReach): Promise<MemberFindings> {
  const { adoption } = service;
  const connection = connectionOf(reach);
  let health = await adoption.health(connection);
  for (let observation = 1; observation < maxObservations && health.problems.length > 0; observation += 1) {
    await sleep(pauseMs);
    health = await adoption.health(connection);
  }
  const read = adoption.read?.bind(adoption);
  return {
    members: health.members,
    readers:
      read === undefined
        ? 'unknown'
        : await determineReaders(reach, (node, access) =>
            read(connectionOf({ ...reach, access }), node, anyKey),
          ),
    findings: memberFindings(
      adoption,
      health.problems,
      await memberObserver(service, connection).look(connection.nodes),
    ),
  };
}

/** The key for the anonymous read. It need not exist. */
const anyKey = 'moult/created';

/**
 * Determines which clients can read data, by reading a key without credentials: access control may be on and still allow anonymous reads.
 * If the read succeeds with the operator's client certificate, it is repeated without it.
 */
export async function determineReaders(
  { nodes, access: { tls } }: Pick<MemberReach, 'access' | 'nodes'>,
  read: (node: string, access: MemberReach['access']) => Promise<unknown>,
): Promise<Readers> {
  for (const { name } of nodes) {
    try {
      await read(name, { tls });
    } catch (error) {
      if (isDenied(error)) return 'who-logs-in';
      continue;
    }
    if (tls.cert === undefined) return 'everybody';
    // Any error counts as "certificate required", because it is a TLS alert or just a closed connection, depending on the TLS version.
    return read(name, { tls: tls.ca === undefined ? {} : { ca: tls.ca } }).then(
      () => 'everybody',
      () => 'with-certificate',
    );
  }
  return 'unknown';
}

/** Converts an observation of the members into findings. `reasons`: why the cluster is unhealthy. Pure. */
export function memberFindings(
  adoption: AdoptionSupport,
  reasons: readonly string[],
  { members, unsafe, cautions = [] }: Pick<ObservedService, 'cautions' | 'members' | 'unsafe'>,
): readonly Finding[] {
  // Health checks may be open to anonymous clients, so a member can look healthy and still deny access.
  const shut = members.flatMap(({ node, answer }) =>
    answer.kind === 'silent' && answer.heard === 'no-rights'
      ? [accessDenied(adoption, node, `its data cannot be read: ${answer.because}.`)]
      : [],
  );
  return [
    ...reasons.map((reason): Finding => ({
      kind: 'refused',
      reason: 'member-unhealthy',
      says: `${reason}.`,
    })),
    ...shut,
    ...unsafe.map(({ node, setting, value, because, endangers }): Finding => ({
      kind: 'refused',
      reason: 'unsafe-setting',
      ...(endangers === 'replacement' && { strategies: ['upgrade'] }),
      ...(endangers === 'return' && { strategies: returningStrategies }),
      node,
      says: `${setting} is ${value}: ${because}.`,
    })),
    ...cautions.map((says): Finding => ({ kind: 'warning', says })),
  ];
}
