import { readCallerIdentity } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import { findingLine } from './finding.js';
import { needHere } from './need.js';
import { runAccountChecks, type AccountCheck } from './account-findings.js';

/**
 * Checks the account before a command creates anything, and prints warnings. The expiry of the credentials is checked when a session
 * opens. `current` is the existing cluster, or null if its stack is incomplete.
 * @throws {CommandFailed} (4) when AWS would refuse what the command is going to do.
 */
export async function checkAccount(
  check: AccountCheck,
  current: ClusterDescription | null,
  say: (line: string) => void,
): Promise<void> {
  // A local cloud has neither quotas nor policies, and its clock is this machine's.
  if (check.cloud === 'local') return;
  const { id, clients, config } = check;
  const [identity, need] = await Promise.all([
    readCallerIdentity(clients.sts),
    needHere(clients.ec2Reads, id, config, current),
  ]);
  const findings = await runAccountChecks({ ...check, identity, now: Date.now }, need);
  const against = findings.filter(({ state, subject }) => state !== 'fine' && subject !== 'credentials');
  const refused = against.filter(({ state }) => state === 'refused');
  // The operator's policy denies some checks, so its holder would get the same warnings at every upgrade. `preflight` still lists them.
  const news = against.filter(({ skipped }) => current === null || skipped !== true);
  for (const finding of news) if (finding.state === 'warning') say(findingLine(finding));
  if (refused.length > 0)
    throw CommandFailed.of(
      'account-not-ready',
      4,
      refused.map((one) => findingLine(one)),
    );
}
