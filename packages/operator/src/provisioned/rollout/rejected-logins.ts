import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Plan } from '@moult/rolling-upgrade/internal';
import { CommandFailed, type LoginUse } from '@moult/service';
import type { NextStep } from '@moult/service/internal';
import { observeCurrentRun } from '../../state/current-run.js';
import type { Described, RepairAdvice } from '../../rollout/managed-cluster.js';
import type { ClusterSummary } from './summary.js';
import {
  recordsOf,
  type AccountSession,
  type ClusterSession,
  type MemberSession,
} from '../session/cluster-session.js';
import { findRejectedLogins, type TestedLogin } from './test-logins.js';

/** The uses without which a stopped member does not become healthy again. */
export const restartUses: readonly LoginUse[] = ['health', 'restart'];

/**
 * Tests the logins that an operation will need, before it changes anything.
 * @throws {CommandFailed} (4) if the members reject one.
 */
export async function requireLogins(
  session: ClusterSession,
  stack: ClusterDescription,
  uses: readonly LoginUse[],
): Promise<void> {
  const rejected = await findRejectedLogins(session, stack, (login) => isNeeded(login, uses));
  if (rejected.length > 0)
    throw CommandFailed.of('not-let-in', 4, describeRejected(rejected), formatReset(session));
}

/** Safety rule: no run begins or resumes if a login that it needs is rejected. An abort stops no further member, and is not refused. */
export async function requireRunLogins(
  session: ClusterSession,
  stack: ClusterDescription,
  plan: Plan,
): Promise<void> {
  const uses = listRunUses(plan);
  if (uses.length === 0) return;
  try {
    await requireLogins(session, stack, uses);
  } catch (refusal) {
    if ((await observeCurrentRun(recordsOf(session))).progress.phase.kind !== 'aborting') throw refusal;
  }
}

/** A run that only brings members back is never refused, because the reset may need them. Pure. */
function listRunUses({ forms, resize, moves }: Plan): readonly LoginUse[] {
  if (forms === 'yes') return [];
  if (resize !== undefined || moves.some(({ rebuild }) => rebuild === true))
    return [...restartUses, 'membership'];
  return moves.every(({ down, from }) => down === true || from === null) ? [] : restartUses;
}

type Details = Described & { readonly cluster: ClusterSummary | null };

/** Adds the rejected logins to the result of `status`, and to its advice. */
export async function addRejectedLogins(
  session: MemberSession,
  stack: ClusterDescription | null,
  details: Details,
): Promise<Details> {
  if (stack === null || details.cluster === null) return details;
  const rejected = await findRejectedLogins(session, stack);
  if (rejected.length === 0) return details;
  const next = formatReset(session);
  const repair = mergeAdvice(rejected, next, details.repair);
  const rejectedLogins = rejected.map((login) => ({
    user: login.user,
    parameter: login.parameter,
    message: describeLogin(login),
    next,
  }));
  return { ...details, cluster: { ...details.cluster, repair }, repair, rejectedLogins };
}

/**
 * Safety rule: a login that makes members look unhealthy replaces all other advice, because neither a new instance nor a restore is needed.
 * Any other login waits for a repair. Pure.
 */
function mergeAdvice(
  rejected: readonly TestedLogin[],
  next: NextStep,
  repair: RepairAdvice = { out: [], problems: [] },
): RepairAdvice {
  const { out, problems } = repair;
  if (rejected.some((login) => isNeeded(login, restartUses))) return adviseReset(rejected, next, repair);
  if (out.length === 0 && repair.next === undefined)
    return { ...repair, problems: [...problems, ...describeRejected(rejected)], next };
  return { ...repair, problems: [...rejected.map(describeLogin), `To reset it: ${next.text}`, ...problems] };
}

/** Replaces the advice of a halt if a login that the run needs was changed after it began. */
export async function adviseHaltedLogins(
  session: ClusterSession,
  stack: ClusterDescription,
  repair: RepairAdvice,
): Promise<RepairAdvice> {
  const { plan } = (await observeCurrentRun(recordsOf(session))).progress;
  const uses = [...restartUses, ...(plan === null ? [] : listRunUses(plan))];
  const rejected = await findRejectedLogins(session, stack, (login) => isNeeded(login, uses));
  return rejected.length === 0 ? repair : adviseReset(rejected, formatReset(session), repair);
}

function adviseReset(rejected: readonly TestedLogin[], next: NextStep, { out }: RepairAdvice): RepairAdvice {
  return { out, problems: describeRejected(rejected), next, cure: 'in-place', comesFirst: true };
}

function isNeeded({ neededFor }: Pick<TestedLogin, 'neededFor'>, uses: readonly LoginUse[]): boolean {
  return neededFor.some((use) => uses.includes(use));
}

function describeRejected(rejected: readonly TestedLogin[]): readonly string[] {
  return [
    ...rejected.map(describeLogin),
    'The next command makes the members accept what is stored, and restarts none. To keep a new password or token instead, store it in that parameter.',
  ];
}

function describeLogin({ user, parameter, neededFor }: TestedLogin): string {
  const consequence = neededFor.includes('health') ? ' Without it, their health is unknown.' : '';
  return `The members reject the login of ${user}, which is stored in the SSM parameter ${parameter}.${consequence}`;
}

function formatReset({ hints }: AccountSession): NextStep {
  return hints.other('renew-certificates', '--reset-logins');
}
