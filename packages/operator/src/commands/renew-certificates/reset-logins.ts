import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed, type LoginSupport, poll } from '@moult/service';
import { openObservedCluster } from '../../provisioned/rollout/open-run.js';
import { openSsh } from '../../provisioned/rollout/open-ssh.js';
import { accessContext } from '../../provisioned/session/cluster-secrets.js';
import {
  type LeasedSession,
  secretsOf,
  type AccountSession,
  type CommandSession,
} from '../../provisioned/session/cluster-session.js';
import { withClusterLease } from '../../provisioned/stack/with-cluster-lease.js';
import { type TestedLogin, testLogins } from '../../provisioned/rollout/test-logins.js';
import { requireStack } from '../../provisioned/session/require-stack.js';

/** A reset takes seconds to replicate, and to expire from the members' caches. */
const acceptWait = { everyMs: 2_000, deadlineMs: 120_000 } as const;

/** Makes the members accept the stored passwords and tokens again. It changes no stored secret, so it can be repeated at any time. */
export async function resetLogins(session: CommandSession): Promise<void> {
  const { service, name } = session.release;
  const support = service.provisioning?.logins;
  if (support === undefined)
    throw CommandFailed.of('not-supported', 1, `${service.name} of ${name} has no logins to reset.`);
  await openSsh(session);
  await session.interrupts.until('when the logins are reset', () =>
    withClusterLease(session, (leased) => resetRejected(leased, support)),
  );
}

async function resetRejected(leased: LeasedSession, support: LoginSupport): Promise<void> {
  const { session } = leased;
  const stack = await requireStack(session);
  const tested = await testLogins(session, stack);
  const rejected = tested.filter(({ verdict }) => verdict === 'rejected');
  if (rejected.length === 0) {
    reportNothingToReset(session, tested);
    return;
  }
  const users = rejected.map(({ user }) => user);
  const responding = [...new Set(rejected.flatMap((login) => login.responding))];
  session.say(`resetting the login of ${users.join(', ')}`);
  try {
    await using opened = await openObservedCluster(session, stack);
    const context = accessContext(secretsOf(session), stack, opened.reach, session.now());
    await support.reset({ ...context, users, responding });
    await waitUntilAccepted(leased, stack, users);
  } catch (error) {
    leased.signals.leave.throwIfAborted();
    const because = `The reset is not finished, and can be repeated: ${errorMessage(error)}`;
    throw CommandFailed.of('not-let-in', 3, because, session.hints.other('status'));
  }
  session.say(`done: the members accept ${rejected.map(({ parameter }) => parameter).join(', ')} again`);
  const { provisioning, access } = session.release.service;
  const option = (provisioning?.passwords ?? access?.renewPasswords) && '--passwords';
  session.say(
    `If a stored secret has leaked, rotate it now: ${session.hints.other('renew-certificates', option).text}`,
  );
}

function reportNothingToReset({ say, hints }: AccountSession, tested: readonly TestedLogin[]): void {
  const unknown = tested.filter(({ verdict }) => verdict === 'unknown').map(({ user }) => user);
  if (unknown.length > 0) {
    const because = `Too few members respond to test the login of ${unknown.join(', ')}. Nothing was changed.`;
    throw CommandFailed.of('member-unhealthy', 4, because, hints.other('status'));
  }
  say('nothing to do: the members accept every stored login');
}

async function waitUntilAccepted(
  { session, signals }: LeasedSession,
  stack: ClusterDescription,
  users: readonly string[],
): Promise<void> {
  await poll(
    async () => {
      const tested = await testLogins(session, stack, ({ user }) => users.includes(user));
      const pending = tested.find(({ verdict }) => verdict !== 'accepted');
      if (pending === undefined) return { kind: 'done', value: null };
      return { kind: 'not-yet', because: `too few accept that of ${pending.user}` };
    },
    { ...acceptWait, what: 'the members to accept the stored logins', signal: signals.leave },
  );
}
