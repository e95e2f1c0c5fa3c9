import { listProblems, type ObservedMember } from '@moult/rolling-upgrade/internal';
import type { AdoptedCluster } from '../../adopted/cluster/record.js';
import { withManagedAdopted } from '../../adopted/with-managed.js';
import {
  readMissingDataProtections,
  readMissingDenial,
  readMissingIsolation,
  readOutdatedWorkflows,
} from './missing-isolation.js';
import {
  readMissingProtections,
  readMissingReleaseProtections,
  type Running,
} from './missing-protections.js';
import type { ClusterSummary } from '../../provisioned/rollout/summary.js';
import { formatNodeHints } from '../../messages/ssh-command.js';
import { printClusterStatus, type RunStatus } from '../../rollout/status.js';
import { TimeLimit } from '../../rollout/time-limit.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';
import type { ClusterStatus, NodeStatus } from '../results.js';
import { readArchiveStatus } from './archive-status.js';
import { readEc2Status } from './ec2-status.js';
import { judgeStatus } from './judge-status.js';
import { chooseBackupLimit, readMonitoring, readReleaseMonitoring } from './monitoring.js';
import { readAppliedOverrides } from './overrides.js';
import { listOverrideWarnings } from '../../rollout/overrides.js';
import type { MemberSession } from '../../provisioned/session/cluster-session.js';
import { type WithStepTexts, withStepTexts } from '../../messages/command-hints.js';
import { observeProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import { assignCommand } from '../../provisioned/session/admit-session.js';

/** The current run, and the health of every member. */
export type StatusResult = Omit<ClusterStatus, 'next'>;

/** Observes the cluster, and warns of missing protections and backups. */
export async function runProvisioned(
  opened: OpenProvisioned<MemberSession>,
): Promise<WithStepTexts<RunStatus & { readonly cluster: ClusterSummary | null }> & StatusResult> {
  const { definition } = opened;
  const session = { ...opened.session, timeLimit: new TimeLimit() };
  const managed = await observeProvisioned(session);
  const describe: typeof managed.describe = async () => {
    // The read begins now, because a member that hangs would leave it little of the time limit.
    const archive = definition === null || managed.stack === null ? undefined : readArchiveStatus(session);
    const details = await managed.describe();
    const { cluster } = details;
    if (cluster === null) return details;
    // The first node answers the checks that are about the whole cluster.
    const nodes = cluster.nodes
      .toSorted((one, other) => Number('problems' in one) - Number('problems' in other))
      .flatMap(({ node, role }) => (role === 'silent' ? [] : node));
    const placed = cluster.nodes.filter(({ instance }) => instance !== 'none');
    const running = { stack: managed.stack, nodes };
    const [ec2, missing, overrides] = await Promise.all([
      readEc2Status(session.clients.ec2Reads, placed, session.hints),
      Promise.all(startProtectionChecks({ ...opened, session }, running)),
      definition === null ? undefined : readAppliedOverrides(session, running),
    ]);
    const warnings = [...ec2.warnings, ...missing.flat(), ...listOverrideWarnings(overrides)];
    for (const warning of warnings) session.say(`warning: ${warning}`);
    session.say(formatNodeHints(session.hints));
    const monitoring = await (definition === null
      ? readReleaseMonitoring(session)
      : readMonitoring(session, chooseBackupLimit(definition), archive));
    const { findings = [], ...summary } = cluster;
    const warned = { ...summary, warnings: [...(cluster.warnings ?? []), ...warnings] };
    const { data, dataRepairs } = cluster;
    const reported = {
      findings: [...findings, ...ec2.findings],
      ...(data && { data }),
      ...(dataRepairs && { dataRepairs }),
      ...(overrides && { overrides }),
    };
    return { ...details, cluster: warned, ...monitoring, ...reported };
  };
  const status = await printClusterStatus({
    ...managed,
    describe,
    scope: assignCommand(session, 'read').operations,
  });
  const judged = judgeStatus(managed.situation, status);
  return { ...withStepTexts(status), ...judged, nodes: listProvisionedNodes(status.cluster) };
}

/** Each check resolves with its warnings. */
function startProtectionChecks(
  { definition, session }: OpenProvisioned<MemberSession>,
  running: Running,
): readonly Promise<readonly string[]>[] {
  if (definition !== null)
    return [
      readMissingProtections(definition, session, running),
      readMissingIsolation(definition, session, running),
    ];
  const { release, hints } = session;
  return [
    readMissingReleaseProtections(session, running),
    readMissingDenial(session, hints.other('upgrade').text),
    readMissingDataProtections({ service: release.service, hints }, session, running),
  ];
}

/** Observes the cluster. */
export function runAdopted(adopted: OpenAdopted): Promise<StatusResult> {
  const { definition } = adopted;
  const account = { ...adopted.account, timeLimit: new TimeLimit() };
  return withManagedAdopted({ ...adopted, account }, {}, async (managed) => {
    const outdated = definition === null ? [] : await readOutdatedWorkflows(definition.invocation.folder);
    const placed = adopted.cluster.nodes.map((one) => ({ ...one, node: one.name }));
    const ec2 = await readEc2Status(account.clients.ec2Reads, placed);
    for (const warning of [...outdated, ...ec2.warnings]) account.say(`warning: ${warning}`);
    const status = await printClusterStatus(managed.forCommand('read'));
    const findings = [...(status.findings ?? []), ...ec2.findings];
    const judged = judgeStatus(managed.situation, { ...status, findings });
    return { ...withStepTexts(status), ...judged, nodes: listAdoptedNodes(status) };
  });
}

function listProvisionedNodes(cluster: ClusterSummary | null): readonly NodeStatus[] {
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
