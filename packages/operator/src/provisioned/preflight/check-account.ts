import { callerIdentity } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import type { ClusterSession } from '../session/cluster-session.js';
import { CommandFailed } from '@moult/service';
import { findingLine } from './finding.js';
import { needHere } from './need.js';
import { accountFindings } from './account-findings.js';

/**
 * Asks the account before a command makes anything, and says what speaks against it; nothing where all is fine. When
 * credentials end is asked when a session is opened. `has`: the cluster that a command works on, null while it is not whole.
 * @throws {CommandFailed} (4) when AWS would refuse what the command is going to do.
 */
export async function checkAccount(session: ClusterSession, has: ClusterDescription | null): Promise<void> {
  // A local cloud has neither quotas nor policies, and its clock is this machine's.
  if (session.cloud.kind === 'local') return;
  const [identity, need] = await Promise.all([callerIdentity(session.clients.sts), needHere(session, has)]);
  const findings = await accountFindings({ ...session, identity, now: Date.now }, need);
  const against = findings.filter(({ state, subject }) => state !== 'fine' && subject !== 'credentials');
  const refused = against.filter(({ state }) => state === 'refused');
  for (const finding of against) if (finding.state === 'warning') session.say(findingLine(finding));
  if (refused.length > 0)
    throw CommandFailed.of(
      'account-not-ready',
      4,
      refused.map((one) => findingLine(one)),
    );
}
