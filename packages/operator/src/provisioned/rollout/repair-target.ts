import { listClusterInstances, tagKeys, tagOf, readVolumeUses } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { diagnose } from '@moult/rolling-upgrade';
import { defaultSettings, type Observation, type Selection } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import type { ObservedRun } from '../../state/current-run.js';
import type { Target } from '../../rollout/managed-cluster.js';
import { nodesOf } from '../engine/release-of.js';
import { chooseImage, type ChosenImage } from '../session/choose-image.js';
import { clusterId, type CommandSession, type AccountSession } from '../session/cluster-session.js';
import { applyStack } from './apply-stack.js';
import { repairImage, type RunningImage } from './repair-image.js';
import { sessionOfPrevious } from './rollback-session.js';
import { stackTarget } from './stack-target.js';

/** The nodes to repair, and what is known about the cluster. */
interface Repair {
  readonly only: Selection;
  readonly last: ObservedRun;
  readonly observed: Observation;
}

/**
 * Returns the rollout target of a repair. It uses the image that the nodes ran, instead of the newest build or the one in Terraform's
 * launch template.
 */
export async function repairTarget(
  commandSession: CommandSession,
  stack: ClusterDescription,
  { only, last, observed }: Repair,
): Promise<Target> {
  const { lost } = diagnose({ nodes: nodesOf(stack), settings: defaultSettings }, observed);
  const keeping = only.rebuild ? [] : only.nodes.filter((node) => !lost.includes(node));
  const { session, description, image } = await chooseRepairDeployment(commandSession, stack, only, keeping);
  const from = last.pointer.record?.from;
  const origin = { ...(from === undefined ? {} : { from }), keepsImage: true } as const;
  const strategy = session.config.strategy ?? stack.choices?.strategy ?? 'swap';
  const warning = session.release.service.lostSettings?.rebuild;
  const cautions = warning !== undefined && keeping.length < only.nodes.length ? [warning] : [];
  return stackTarget(session, { description, before: stack, image, strategy, origin, observed, cautions });
}

/** The release, image and launch template of a repair. */
interface RepairDeployment {
  readonly session: CommandSession;
  readonly description: ClusterDescription;
  readonly image: ChosenImage;
  /** The image that the nodes ran. It differs from `image` if it is no longer usable. */
  readonly ranImageId: string;
}

/** Chooses the deployment that can read the data of the nodes in `keeping`. */
export async function chooseRepairDeployment(
  commandSession: CommandSession,
  stack: ClusterDescription,
  only: Selection,
  keeping: readonly string[],
): Promise<RepairDeployment> {
  const volumes = stack.nodes.flatMap(({ name, volumeId }) => (keeping.includes(name) ? [volumeId] : []));
  const running = await listRunningImages(commandSession, stack);
  const recorded =
    volumes.length === 0
      ? []
      : [...(await readVolumeUses(commandSession.clients.ec2Reads, volumes)).values()];
  const uses = recorded.filter((use) => use !== null);
  const { release, imageId } = repairImage({ uses, keeping, running, applied: stack });
  const session = sessionOf(commandSession, release, only);
  const image = await findUsableImage(session, imageId);
  // Uses a running peer's launch template version if Terraform has already applied a newer release than the nodes run.
  const isApplied = stack.release === release && stack.imageId === imageId;
  const peer = running.find(
    (one) => one.imageId === imageId && one.release === release && one.templateVersion > 0,
  );
  const version = isApplied || peer === undefined ? stack.launchTemplate.version : peer.templateVersion;
  const description = {
    ...stack,
    release,
    imageId: image.image.id,
    launchTemplate: { ...stack.launchTemplate, version },
  };
  return { session, description, image, ranImageId: imageId };
}

/** Applies Terraform again without changing the release or the image, to allow SSH from this machine or to replace a missing volume. */
export async function reapplyStack(
  commandSession: CommandSession,
  stack: ClusterDescription,
  only: Selection,
): Promise<ClusterDescription> {
  const session = sessionOf(commandSession, stack.release, only);
  return (await applyStack({ ...session, image: await findUsableImage(session, stack.imageId) })).description;
}

/** Lets Terraform create blank volumes in place of those that these nodes have lost. */
export async function recreateVolumes(
  session: CommandSession,
  stack: ClusterDescription,
  nodes: readonly string[],
): Promise<void> {
  if (nodes.length > 0) await reapplyStack(session, stack, { nodes, rebuild: false });
}

async function listRunningImages(
  session: AccountSession,
  stack: ClusterDescription,
): Promise<readonly RunningImage[]> {
  const instances = await listClusterInstances(session.clients.ec2Reads, clusterId(session));
  return instances.map(({ node, image: imageId, tags, templateVersion }) => {
    const release = tagOf(tags, tagKeys.release) ?? stack.release;
    return { node, release, imageId, templateVersion };
  });
}

/** Returns the session for the release that a repair needs. It must be the command's own release or the previous one. */
function sessionOf(session: CommandSession, release: string, { nodes, rebuild }: Selection): CommandSession {
  const { name, previous } = session.release;
  if (name === release) return session;
  if (previous?.name === release) return sessionOfPrevious(session, previous);
  const next = session.hints.by(release, 'replace', [...nodes, ...(rebuild ? ['--rebuild'] : [])].join(' '));
  throw CommandFailed.of('other-release', 4, `This repair needs ${release}.`, next);
}

/**
 * Returns the image with this id or, if it was removed or revoked, the release's newest one. The planner refuses an image that is older
 * than the data.
 */
async function findUsableImage(
  { clients, release, hints, say }: AccountSession,
  id: string,
): Promise<ChosenImage> {
  return chooseImage(clients.ec2Reads, release, id, hints).catch(async (error: unknown) => {
    if (!(error instanceof CommandFailed) || !error.reasons.includes('image-not-found')) throw error;
    const newest = await chooseImage(clients.ec2Reads, release, null, hints);
    say(`the image ${id} is no longer usable, so ${newest.image.id} takes its place`);
    return newest;
  });
}
