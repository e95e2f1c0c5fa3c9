import { listClusterInstances, tagKeys, tagOf } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Observation } from '@moult/rolling-upgrade/internal';
import { readSystem } from '../../rollout/report/image-facts.js';
import type { Preview } from '../../rollout/managed-cluster.js';
import { isWaitedFor } from '../../rollout/observe-until-healthy.js';
import { planStack } from './apply-stack.js';
import { sayCredentialsEnd } from './credentials-end.js';
import { findGrowths, type Growth } from './grow-file-systems.js';
import {
  clusterId,
  secretsOf,
  type CommandSession,
  type AccountSession,
  type ClusterSession,
} from '../session/cluster-session.js';
import { omitNewNodes } from '../session/resize-state.js';
import { changeLines } from '../stack/change-lines.js';
import { isLockedOut } from '../stack/choose-spec.js';
import { refuseLostSecrets } from '../stack/ensure-secrets.js';
import { refuseForbidden } from '../stack/refuse-forbidden.js';
import type { StackRequest } from '../stack/stack-request.js';
import { refuseBusyVolumes } from '../stack/volume-changes.js';
import { refuseWeakerAccess } from './refuse-weaker-access.js';
import { observeStack, stackTarget } from './stack-target.js';
import { readCautions } from './finish-creation.js';
import { sayStackChanges } from '../../messages/say-details.js';

/** Prints Terraform's plan. `running` is null if the cluster has no instances, so that the plan is one of a creation. */
export async function previewStack(
  session: CommandSession,
  running: ClusterDescription | null,
  request: StackRequest = {},
): Promise<Preview> {
  const { release, say, hints } = session;
  // The nodes are observed while Terraform plans.
  const observing = observeIfReachable(session, running);
  const settled = observing.catch(() => undefined);
  // Waits for the observation even if the plan is refused, so that no SSH session opens after the command has closed its pool.
  const planned = await planStack(session, 'counts', request).finally(() => settled);
  const { image, strategy, spec, changes, partlyCreated } = planned;
  const result = { terraform: partlyCreated.length > 0 ? null : changes, image: image.image };
  const withoutNodes = async (line: string, hasChanges = true): Promise<Preview> => {
    say(line);
    await sayCredentialsEnd(session);
    return { hasChanges, result, target: null };
  };
  for (const line of planned.differs) say(line);
  for (const address of partlyCreated) say(`only partly created: ${address}; create keeps it`);
  if (partlyCreated.length > 0)
    return withoutNodes(`Terraform can plan the rest after: ${hints.other('create').text}`);
  if (running !== null) refuseForbidden(changes, spec);
  await refuseBusyVolumes(session, changes);
  sayStackChanges(session, changeLines(changes, planned.existing === null ? 'new' : 'stands'), 'preview');
  const { id, name, version } = image.image;
  say(`image: ${name} ${version} (${id}), ${release.service.name} ${image.serviceVersion}`);
  if (running === null) return withoutNodes(await describeCreation(session, spec.nodes, id));
  await refuseWeakerAccess(secretsOf(session), session.release, session.hints);
  if (planned.isSshBlocked)
    return withoutNodes(
      'the order of nodes is known once Terraform has opened SSH to this machine',
      changes.length > 0,
    );
  const growths = await previewGrowths(session, running, spec.dataVolumeGiB);
  if (growths.some(({ isNearlyFull }) => isNearlyFull))
    return withoutNodes('the order of nodes is known once the full file systems have grown');
  const hasChanges = changes.length + growths.length > 0;
  // Predicts the launch template's version after the apply: one higher if Terraform changes the template.
  const step = changes.some(({ type }) => type === 'aws_launch_template') ? 1 : 0;
  const launchTemplate = { ...running.launchTemplate, version: running.launchTemplate.version + step };
  const description = { ...running, release: release.name, imageId: id, launchTemplate };
  const cautions = [
    ...(await readCautions(session)),
    ...(await warnOfKeptNodes(session, running, description)),
  ];
  const observed = await reviewObservation(session, running, await observing);
  return {
    hasChanges,
    result,
    target: stackTarget(session, {
      description,
      before: running,
      image,
      strategy,
      cautions,
      observed,
      spec,
      request,
    }),
  };
}

/** A new launch template may equal an earlier one, as after an aborted rollback. Only EC2 can compare them, once Terraform has created it. */
async function warnOfKeptNodes(
  session: ClusterSession,
  { launchTemplate }: ClusterDescription,
  predicted: ClusterDescription,
): Promise<readonly string[]> {
  if (predicted.launchTemplate.version === launchTemplate.version) return [];
  const instances = await listClusterInstances(session.clients.ec2Reads, clusterId(session));
  const nodes = instances
    .filter(
      ({ tags, templateVersion }) =>
        templateVersion !== launchTemplate.version && tagOf(tags, tagKeys.release) === session.release.name,
    )
    .flatMap(({ node }) => node ?? []);
  if (nodes.length === 0) return [];
  return [
    `The run may replace fewer nodes than listed here. It keeps a healthy node that already has this release (${[...new Set(nodes)].sort().join(', ')}) if Terraform's new launch template equals that node's.`,
  ];
}

async function describeCreation({ clients }: AccountSession, nodes: number, image: string): Promise<string> {
  const system = await readSystem(clients.ec2Reads, image);
  return `${String(nodes)} nodes would be created in parallel${system === null ? '' : `, on ${system}`}`;
}

async function previewGrowths(
  session: ClusterSession,
  running: ClusterDescription,
  wantedGiB: number,
): Promise<readonly Growth[]> {
  const growths = await findGrowths(session, running, wantedGiB);
  for (const { node, toGiB } of growths)
    session.say(`the file system of ${node} would grow to ${String(toGiB)} GiB`);
  return growths;
}

/**
 * Returns null if a member was unhealthy, so that the planner observes again: the query may have timed out because Terraform was using all
 * of this machine's CPU.
 * @throws {CommandFailed} (4) if a lost secret keeps the members from being queried.
 */
async function reviewObservation(
  session: AccountSession,
  running: ClusterDescription,
  seen: Observation | null,
): Promise<Observation | null> {
  if (seen !== null && !isWaitedFor(seen)) return seen;
  await refuseLostSecrets(session, omitNewNodes(running));
  return null;
}

async function observeIfReachable(
  session: ClusterSession,
  running: ClusterDescription | null,
): Promise<Observation | null> {
  return running === null || (await isLockedOut(session, running))
    ? null
    : observeStack(session, omitNewNodes(running));
}
