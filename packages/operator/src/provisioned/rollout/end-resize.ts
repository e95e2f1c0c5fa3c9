import { listClusterInstances, markVolumesRemoved, updateMemberTags } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { countNodesAfter } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';
import { reasonPlaceholder } from '../../messages/command-hints.js';
import { observeCurrentRun, type ObservedRun, runUnderWay } from '../../state/current-run.js';
import { recordCleanup } from '../../state/records.js';
import { requireProvisioning } from '../release/desired-deployment.js';
import {
  clusterId,
  type ClusterSession,
  recordsOf,
  type CommandSession,
  type AccountSession,
} from '../session/cluster-session.js';
import { findSurplusVolumes, type StackState } from '../session/stack-state.js';
import { fitSecrets } from '../stack/fit-secrets.js';
import type { StackRequest } from '../stack/stack-request.js';
import { applyStack } from './apply-stack.js';
import { endFounding } from './finish-creation.js';
import { updateOutputs } from './update-outputs.js';

/** How many nodes a stack keeps if its resize ends now, according to the journal. Null while a run is unfinished. Pure. */
export function countKeptNodes({ resize, nodes }: ClusterDescription, last: ObservedRun): number | null {
  const { plan } = last.progress;
  if (runUnderWay(last) !== null) return null;
  if (resize === undefined) return nodes.length;
  const hasRun = plan?.resize !== undefined && last.pointer.record?.run !== resize.after;
  return hasRun ? countNodesAfter(plan, last.progress) : resize.from;
}

/** Ends a finished or aborted resize at the size that it has reached. Terraform comes last, so that a killed command can be repeated. */
export async function endResize(
  session: CommandSession,
  stack: ClusterDescription,
  { onResized }: Pick<StackRequest, 'onResized'> = {},
): Promise<ClusterDescription> {
  const count = countKeptNodes(stack, await observeCurrentRun(recordsOf(session))) ?? stack.nodes.length;
  const resize = { from: count, to: count, after: '' };
  const beforeApply = async (leased: ClusterSession, state: StackState | null): Promise<void> => {
    await releaseNodes(leased, state, count);
    await onResized?.(leased, count);
  };
  const { description } = await applyStack(session, { resize, beforeApply, volumes: 'kept' });
  session.say(
    `${stack.cluster} has ${String(count)} nodes: ${description.nodes.map((one) => one.serviceAddress).join(', ')}`,
  );
  return description;
}

/**
 * Updates everything outside Terraform for a cluster of `count` nodes. Call it under the lease. Safety rule: a volume is retagged only after
 * its member and its instance are gone, and before Terraform forgets it.
 */
async function releaseNodes(session: AccountSession, state: StackState | null, count: number): Promise<void> {
  const {
    clients: { ec2Reads },
    hints,
  } = session;
  const before = state?.description ?? null;
  const last = await observeCurrentRun(recordsOf(session));
  if (before === null || countKeptNodes(before, last) !== count)
    throw CommandFailed.of('under-way', 3, 'Another command has changed the cluster.', hints.other('status'));
  const { resize: _, ...stack } = { ...before, nodes: before.nodes.slice(0, count) };
  const names = stack.nodes.map(({ name }) => name);
  const instances = (await listClusterInstances(ec2Reads, clusterId(session))).filter(
    ({ node }) => node !== undefined,
  );
  const left = instances.filter(({ node = '' }) => !names.includes(node)).map(({ id }) => id);
  if (left.length > 0) {
    const because = `The resize ends once you have terminated ${left.join(', ')}, whose node is not a member.`;
    throw CommandFailed.of('resize-unfinished', 3, because, hints.other('abort', reasonPlaceholder));
  }
  const volumes = [...findSurplusVolumes(state, count).values()];
  await markVolumesRemoved(ec2Reads, volumes);
  for (const id of volumes)
    session.say(`${id} is kept, and no node will use it again: delete it when you no longer need it`);
  const instanceTags = requireProvisioning(session.release).instanceTags(stack);
  await updateMemberTags(ec2Reads, { ...stack, instanceTags }, instances);
  await endFounding(session, stack, []);
  await fitSecrets(session, stack);
  await updateOutputs(session, stack);
  const { phase, plan } = last.progress;
  if (plan?.resize !== undefined && phase.kind === 'finished')
    await recordCleanup(recordsOf(session), phase.outcome === 'done' ? 'done' : 'pending');
}
