import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { StoredLogin } from '@moult/service';
import { readUnfinished } from '../../state/unfinished.js';
import { observeUntilHealthy } from '../../rollout/observe-until-healthy.js';
import type { TimeLimit } from '../../rollout/time-limit.js';
import { nodesOf } from '../engine/release-of.js';
import { openObservedCluster } from './open-run.js';
import { assignCommand } from '../session/admit-session.js';
import { accessContext } from '../session/cluster-secrets.js';
import { secretsOf, type MemberSession } from '../session/cluster-session.js';
import { omitNewNodes } from '../session/resize-state.js';

/** The members' verdict on a stored login. */
export interface TestedLogin extends Omit<StoredLogin, 'isAccepted'> {
  readonly verdict: 'accepted' | 'rejected' | 'unknown';
  /** The nodes whose members accepted or rejected it. */
  readonly responding: readonly string[];
}

/** The part of a time limit (ms) that a member which hangs must leave for the checks after the logins. */
const reservedMs = 2_000;

type LoginFilter = (login: StoredLogin) => boolean;

/** Tries the stored logins on every member. Rejects if they cannot be read. */
export async function testLogins(
  session: MemberSession,
  stack: ClusterDescription,
  isWanted: LoginFilter = () => true,
): Promise<readonly TestedLogin[]> {
  const support = session.release.service.provisioning?.logins;
  if (support === undefined) return [];
  const nodes = omitNewNodes(stack).nodes.map(({ name }) => name);
  await using opened = await openObservedCluster(session, stack);
  const logins = await support.list(accessContext(secretsOf(session), stack, opened.reach, session.now()));
  return await Promise.all(
    logins.filter(isWanted).map((login) => testLogin(login, nodes, session.timeLimit)),
  );
}

/** Safety rule: a verdict needs a majority, because a single member may lag or have no data. A member that fails to respond has no say. */
async function testLogin(
  login: StoredLogin,
  nodes: readonly string[],
  timeLimit?: TimeLimit,
): Promise<TestedLogin> {
  const test = (node: string): Promise<boolean | null> =>
    timeLimit?.limit(login.isAccepted(node), -reservedMs) ?? login.isAccepted(node);
  const answers = await Promise.all(nodes.map((node) => test(node).catch(() => null)));
  const accepting = nodes.filter((_, at) => answers[at] === true);
  const rejecting = nodes.filter((_, at) => answers[at] === false);
  const { user, parameter, neededFor } = login;
  const tested = { user, parameter, neededFor, responding: [...accepting, ...rejecting] };
  if (rejecting.length > nodes.length / 2) return { ...tested, verdict: 'rejected' };
  return { ...tested, verdict: accepting.length > nodes.length / 2 ? 'accepted' : 'unknown' };
}

/** Finds the logins that were changed outside Moult. Safety rule: a check that cannot be made finds none, so that it blocks no repair. */
export async function findRejectedLogins(
  session: MemberSession,
  stack: ClusterDescription,
  isWanted?: LoginFilter,
): Promise<readonly TestedLogin[]> {
  const find = async (): Promise<readonly TestedLogin[]> =>
    (await testLogins(session, stack, isWanted)).filter(({ verdict }) => verdict === 'rejected');
  try {
    if ((await find()).length === 0 || (await isSettingLogins(session, stack))) return [];
    // The secrets are read again, because a rotation may have finished during the first test.
    return await find();
  } catch {
    return [];
  }
}

/** Whether Moult itself has yet to give the members the stored logins: in a password rotation, a restore or the first creation. */
async function isSettingLogins(session: MemberSession, stack: ClusterDescription): Promise<boolean> {
  const { operations } = assignCommand(session, 'read');
  const unfinished = await readUnfinished(operations, { kinds: ['passwords', 'restore'] });
  if (unfinished.length > 0) return true;
  await using opened = await openObservedCluster(session, stack);
  const { cloud } = await observeUntilHealthy(
    opened.observationPorts,
    { cluster: stack.cluster, nodes: nodesOf(stack) },
    1,
  );
  return cloud.volumes.some(({ founding }) => founding === true);
}
