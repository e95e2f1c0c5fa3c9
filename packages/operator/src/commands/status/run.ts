import { listProblems, type ObservedMember } from '@moult/rolling-upgrade/internal';
import type { AdoptedCluster } from '../../adopted/cluster/record.js';
import { withManagedAdopted } from '../../adopted/with-managed.js';
import {
  readMissingDataProtections,
  readMissingDenial,
  readMissingIsolation,
  readOutdatedWorkflows,
} from './missing-isolation.js';
import { readMissingProtections, readMissingReleaseProtections } from './missing-protections.js';
import type { Status } from '../../provisioned/rollout/operate.js';
import { formatNodeHints } from '../../messages/ssh-command.js';
import { printClusterStatus, type RunStatus } from '../../rollout/status.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';
import type { ClusterStatus, NodeStatus } from '../results.js';
import { chooseBackupLimit, readBackupStatus, readMonitoring } from './monitoring.js';
import { describeWithWarnings } from './status-warnings.js';
import type { AccountSession, MemberSession } from '../../provisioned/session/cluster-session.js';
import { type WithStepTexts, withStepTexts } from '../../messages/command-hints.js';
import { observeProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import { assignCommand } from '../../provisioned/session/admit-session.js';

/** The current run, and the health of every member. */
export type StatusResult = Omit<ClusterStatus, 'next'>;

/** Observes the cluster, and warns of missing protections and backups. */
export async function runProvisioned({
  definition,
  session,
}: OpenProvisioned<MemberSession>): Promise<WithStepTexts<Status> & StatusResult> {
  const managed = await observeProvisioned(session);
  const describe: typeof managed.describe = async () => {
    const details = await describeWithWarnings(session, managed, (running) =>
      definition === null
        ? [
            readMissingReleaseProtections(session, running),
            readMissingDenial(session, session.hints.other('upgrade').text),
            readMissingDataProtections(
              { service: session.release.service, hints: session.hints },
              session,
              running,
            ),
          ]
        : [
            readMissingProtections(definition, session, running),
            readMissingIsolation(definition, session, running),
          ],
    );
    if (details.cluster === null) return details;
    session.say(formatNodeHints(session.hints));
    const monitoring =
      definition === null
        ? readReleaseBackup(session)
        : readMonitoring(session, chooseBackupLimit(definition));
    return { ...details, ...(await monitoring) };
  };
  const status = await printClusterStatus({
    ...managed,
    describe,
    scope: assignCommand(session, 'read').operations,
  });
  return { ...withStepTexts(status), nodes: listProvisionedNodes(status) };
}

/** A release reports its backup only in production. */
async function readReleaseBackup(session: AccountSession): Promise<Pick<ClusterStatus, 'backup'>> {
  const { config, release, requireRehearsal = false } = session;
  const limit = chooseBackupLimit({
    access: {},
    environment: config.environment,
    requireRehearsal,
    service: release.service,
  });
  return limit === undefined ? {} : { backup: await readBackupStatus(session, undefined, limit) };
}

/** Observes the cluster. */
export function runAdopted(adopted: OpenAdopted): Promise<StatusResult> {
  const { definition, account } = adopted;
  return withManagedAdopted(adopted, {}, async (managed) => {
    for (const warning of definition === null
      ? []
      : await readOutdatedWorkflows(definition.invocation.folder))
      account.say(`warning: ${warning}`);
    const status = await printClusterStatus(managed.forCommand('read'));
    return { ...withStepTexts(status), nodes: listAdoptedNodes(status) };
  });
}

function listProvisionedNodes({ cluster }: Status): readonly NodeStatus[] {
  return (cluster?.nodes ?? []).map(({ node, instance, version, role, problems }) => ({
    node,
    instance,
    version,
    isHealthy: ['leader', 'voter', 'not a voter', 'replica'].includes(role) && problems === undefined,
    ...(problems && { problems }),
  }));
}

function listAdoptedNodes({
  cluster,
  members = [],
}: RunStatus & {
  readonly cluster?: AdoptedCluster;
  readonly members?: readonly ObservedMember[];
}): readonly NodeStatus[] {
  return members.map(({ node, answer }) => ({
    node,
    instance: cluster?.nodes.find(({ name }) => name === node)?.instance ?? '-',
    version: answer.kind === 'answered' ? answer.version : null,
    isHealthy: answer.kind === 'answered' && answer.healthy,
    ...((answer.kind === 'silent' || !answer.healthy) && { problems: listProblems({ node, answer }) }),
  }));
}
