import { parameterFolders } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed, type PasswordRotation } from '@moult/service';
import { isWaitedFor, observeUntilHealthy } from '../../rollout/observe-until-healthy.js';
import { nodesOf } from '../../provisioned/engine/release-of.js';
import {
  type ClusterSession,
  clusterId,
  secretsOf,
  type CommandSession,
} from '../../provisioned/session/cluster-session.js';
import { openObservedCluster } from '../../provisioned/rollout/open-run.js';
import { openSsh } from '../../provisioned/rollout/open-ssh.js';
import { accessContext } from '../../provisioned/session/cluster-secrets.js';
import {
  clearNextPasswords,
  createNextPasswords,
  readNextPasswords,
} from '../../provisioned/session/next-passwords.js';
import { withClusterLease } from '../../provisioned/stack/with-cluster-lease.js';
import { accessFailure, readGrants } from '../access/run.js';
import { listRunning } from './replace-expired.js';
import { requireLogins } from '../../provisioned/rollout/rejected-logins.js';
import { requireStack } from '../../provisioned/session/require-stack.js';

/** How often members are observed after the change, at least a second apart, because it may still be replicating. */
const observationsAfter = 30;

/**
 * Rotates and stores the passwords of the users that Moult created. Replaces no node. Holds the lease, because a run in progress authenticates with the
 * old passwords. Running it again resumes it.
 */
export async function renewPasswords(from: CommandSession): Promise<void> {
  const { service, name } = from.release;
  const rotation = service.provisioning?.passwords;
  if (rotation !== undefined) return rotateNodePasswords(from, rotation);
  const { environment, cluster } = clusterId(from);
  const renew = service.access?.renewPasswords;
  if (renew === undefined)
    throw CommandFailed.of(
      'not-supported',
      1,
      `${service.name} of ${name} has no passwords that this command rotates.`,
    );
  const users = await runUnderLease(from, async (session) => {
    const description = await requireStack(session);
    await requireLogins(session, description, ['health']);
    await using opened = await openObservedCluster(session, description);
    const answer = await renew(accessContext(secretsOf(session), description, opened.reach, session.now()));
    if (answer.kind === 'refused') throw accessFailure(session, answer);
    return answer.users;
  });
  const folder = `/moult/${environment}/${parameterFolders(cluster).operators}/`;
  from.say(`done: new passwords of ${users.join(' and ')} are in use, and stored in SSM below ${folder}`);
  from.say('shells opened with connect still have the old password: exit them, and connect again');
}

function runUnderLease<Value>(
  from: CommandSession,
  work: (session: ClusterSession) => Promise<Value>,
): Promise<Value> {
  return from.interrupts.until('when the new passwords are stored', () =>
    withClusterLease(from, ({ session }) => work(session)),
  );
}

async function rotateNodePasswords(from: CommandSession, rotation: PasswordRotation): Promise<void> {
  const { say, hints } = from;
  await openSsh(from);
  await runUnderLease(from, (session) => changePasswords(session, rotation));
  say(`the new ${rotation.names.join(', ')} are stored in SSM below ${secretsOf(from).nodes.path}/`);
  say('Give them to every client that uses one, and reopen shells of connect. Open sessions stay logged in.');
  say(
    (await readGrants(from)).length === 0
      ? 'Roles that you created keep their passwords.'
      : `Applications keep their passwords. To change one, run ${hints.other('access', 'issue NEW-NAME --prefix ITS-PREFIX').text}, deploy the files, and end the old name's access.`,
  );
  const stack = await requireStack(from);
  await using opened = await openObservedCluster(from, stack);
  if (
    isWaitedFor(
      await observeUntilHealthy(
        opened.observationPorts,
        { cluster: stack.cluster, nodes: nodesOf(stack) },
        observationsAfter,
      ),
    )
  ) {
    const because = 'The passwords are rotated, but not every member is healthy.';
    throw CommandFailed.of('member-unhealthy', 3, because, hints.other('status'));
  }
  say('done: the new passwords are in use');
}

async function changePasswords(session: ClusterSession, rotation: PasswordRotation): Promise<void> {
  const [stack, stores] = [await requireStack(session), secretsOf(session)];
  const begun = await readNextPasswords(stores.operators);
  await using opened = await openObservedCluster(session, stack);
  const seen = await observeUntilHealthy(opened.observationPorts, {
    cluster: stack.cluster,
    nodes: nodesOf(stack),
  });
  const running = listRunning(seen, stack);
  // Safety rule: only a healthy cluster begins a rotation. An unfinished one may itself be why members refuse Moult.
  if (begun === null) {
    await requireLogins(session, stack, ['health']);
    if (isWaitedFor(seen) || running.length < stack.nodes.length) {
      const because = 'Passwords are rotated only while every member is healthy.';
      throw CommandFailed.of('member-unhealthy', 4, because, session.hints.other('status'));
    }
    await rotation.check?.(opened.reach);
  }
  const passwords = begun ?? (await createNextPasswords(stores.operators, rotation.names));
  const next = (name: string): string => {
    if (passwords[name] === undefined) throw new Error(`the rotation began without a new ${name}`);
    return passwords[name];
  };
  session.say('changing the passwords');
  try {
    await rotation.change({ ...accessContext(stores, stack, opened.reach, session.now()), running, next });
  } catch (error) {
    if (error instanceof CommandFailed) throw error;
    const lines = [
      `The rotation of passwords is not finished: ${errorMessage(error)}`,
      'The next command resumes it, and skips instances that are stopped.',
    ];
    throw CommandFailed.of(
      'member-unhealthy',
      3,
      lines,
      session.hints.other('renew-certificates', '--passwords'),
    );
  }
  await clearNextPasswords(stores.operators);
}
