import type { PolicyDocument } from '@moult/aws/internal';
import { listProblems, type ObservedMember } from '@moult/rolling-upgrade/internal';
import type { AdoptedCluster } from '../adopted/cluster/record.js';
import { connectAdopted } from '../adopted/connect-adopted.js';
import { runRecordsOf } from '../adopted/managed-adopted.js';
import { buildAdoptedPolicy } from '../adopted/policy-for.js';
import type { RunRecords } from '../operations/current-run.js';
import { deriveImagePolicy } from '../build/image-permissions.js';
import { readMissingIsolation, readOutdatedWorkflows } from '../defined/missing-isolation.js';
import { readMissingProtections } from '../defined/missing-protections.js';
import { policyToPrint } from '../program/policy-parts.js';
import { connect as connectProvisioned } from '../provisioned/commands/connect.js';
import type { Status } from '../provisioned/commands/operate.js';
import { printPolicy as provisionedPolicy, type PolicyRequest } from '../provisioned/commands/policy.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import { recordsOf } from '../provisioned/session/cluster-session.js';
import { formatNodeHints } from '../render/ssh-command.js';
import type { printJournal } from '../rollout/journal.js';
import { printClusterStatus, type RunStatus } from '../rollout/status.js';
import type { ConnectRequest } from '../tunnel/with-tunnel.js';
import type { ClusterStatus, NodeStatus } from './api.js';
import { withManaged } from './change-commands.js';
import type { Command } from './command.js';
import { chooseBackupLimit, readMonitoring } from './monitoring.js';
import { withAdopted, withProvisioned, withProvisionedOptions } from './open-command.js';
import { describeWithWarnings } from './status-warnings.js';

/** Prints the current run and the health of every member, and passes both to `answer`. */
export function readStatus(command: Command, answer: (status: ClusterStatus) => void): Promise<number> {
  if (command.cluster.adopted === null)
    return withProvisioned(command, 'recorded', async (session) => {
      const managed = await readProvisioned(session);
      const describe: typeof managed.describe = async () => {
        const details = await describeWithWarnings(session, managed, (running) => [
          readMissingProtections(command.cluster, session, running),
          readMissingIsolation(command.cluster, session, running),
        ]);
        if (details.cluster === null) return details;
        session.say(formatNodeHints(session.hints));
        return { ...details, ...(await readMonitoring(session, chooseBackupLimit(command.cluster))) };
      };
      return printClusterStatus({ ...managed, describe }, (status) =>
        answer({ ...status, nodes: listProvisionedNodes(status), next: command.readNextStep() }),
      );
    });
  return withManaged(command, async (managed) => {
    for (const warning of await readOutdatedWorkflows(command.cluster.invocation.folder))
      managed.runner.say(`warning: ${warning}`);
    return printClusterStatus(managed, (status) =>
      answer({ ...status, nodes: listAdoptedNodes(status), next: command.readNextStep() }),
    );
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

/** Runs `work` with the location of the cluster's runs. */
export function withRunRecords(
  command: Command,
  work: (caller: Parameters<typeof printJournal>[0], records: RunRecords) => Promise<number>,
): Promise<number> {
  return command.cluster.adopted === null
    ? withProvisioned(command, 'recorded', (session) => work(session, recordsOf(session)))
    : withAdopted(command, ({ account, cluster }) => work(account, runRecordsOf(account, cluster)));
}

/** Opens a tunnel to the members. Returns the exit code of the request's program. */
export function connect(
  command: Command,
  wanted: Omit<ConnectRequest, 'environment' | 'say' | 'stop'>,
): Promise<number> {
  const request = { ...wanted, environment: command.cluster.invocation.environment };
  return command.cluster.adopted === null
    ? withProvisioned(command, 'recorded', (session) => connectProvisioned(session, request))
    : withAdopted(command, ({ account, cluster }) => connectAdopted(account, cluster, request));
}

/** Builds the least-privilege IAM policy for operators. */
export function buildPolicy(
  command: Command,
  request: Omit<PolicyRequest, 'answer'> & { readonly images?: boolean | undefined },
  answer: (policy: PolicyDocument) => void,
): Promise<number> {
  if (request.images === true) {
    const print = async (): Promise<number> => {
      answer(policyToPrint(await deriveImagePolicy(command.cluster), request.part));
      return 0;
    };
    return command.cluster.adopted === null ? withProvisionedOptions(command, print) : print();
  }
  if (command.cluster.adopted === null)
    return withProvisionedOptions(command, (options) => provisionedPolicy(options, { ...request, answer }));
  return withAdopted(command, async ({ account, cluster }) => {
    answer(policyToPrint(await buildAdoptedPolicy(account, cluster, 'checked'), request.part));
    return 0;
  });
}
