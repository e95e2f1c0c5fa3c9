import { createHash } from 'node:crypto';
import { listAvailableZones } from '@moult/aws/internal';
import { type ClusterDescription, type ClusterSpec, clusterSpecSchema } from '@moult/cluster-stack/internal';
import type { StrategyName } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { requireEnoughConnections } from '../../account/connection-limit.js';
import type { Config } from '../../account/settings/config.js';
import { sources, nameFlagAndVariable } from '../../account/settings/sources.js';
import { addArchive, listAwsCalls } from './archive.js';
import { readSecretsNote, userDataOf } from '../../state/secrets-note.js';
import { chooseImage, type ChosenImage, secondaryBlockCautions } from '../session/choose-image.js';
import { choosePlacement, type KnownPlacement } from '../session/choose-placement.js';
import {
  clusterId,
  recordsOf,
  type AccountSession,
  type ClusterSession,
} from '../session/cluster-session.js';
import { type InstanceTypeRequest, chooseZonesForType } from '../session/instance-type.js';
import { findOperatorBlock } from '../session/operator-block.js';
import {
  followsOperator,
  isClosedTo,
  resolveSettings,
  type ResolvedSettings,
} from '../session/resolve-settings.js';
import { namesOf, usualDomain } from '../session/resolve-network.js';
import { requireProvisioning } from '../release/desired-deployment.js';
import type { StackRequest } from './stack-request.js';

/** The target stack, its image, and the changes to the existing cluster. */
export interface ChosenSpec {
  readonly spec: ClusterSpec;
  readonly image: ChosenImage;
  readonly strategy: StrategyName;
  /** The changed settings, as lines to print. */
  readonly changes: readonly string[];
  /** Warnings, a sentence each. */
  readonly cautions: readonly string[];
  /** Whether SSH from this machine is blocked until Terraform has run. */
  readonly isSshBlocked: boolean;
}

interface SpecRequest extends Pick<StackRequest, 'operatorBlock' | 'resize'> {
  /** The previous placement recorded on retained volumes. */
  readonly kept?: KnownPlacement | undefined;
}

/**
 * Builds Terraform's input from the flags, the existing cluster and the defaults. Changes nothing.
 * @throws {CommandFailed} with every reason why the settings are refused.
 */
export async function chooseSpec(
  session: ClusterSession,
  existing: ClusterDescription | null,
  request: SpecRequest = {},
): Promise<ChosenSpec> {
  const { config, release, lifetime, stateBucket } = session;
  const { resize, marked } = chooseResize(request, existing);
  const { settled, changes, refusals } = resolveSettings(config, {
    resize,
    hints: session.hints,
    current: existing,
    release: release.name,
    clientPorts: release.clientPorts,
    sourceBlock: await detectOperatorBlock(session, existing, request),
    expires: lifetime.kind === 'throwaway' ? lifetime.expires : null,
  });
  if (refusals.length > 0) throw CommandFailed.of('setting-refused', 4, refusals);
  requireEnoughConnections(config.via, settled.nodes, countSpareConnections(existing, settled.nodes));
  // The block differs between commands but not within one, so that `apply` creates the block that its plan showed.
  const firstBlock = createHash('sha256').update(session.holder).digest().readUInt8();
  const context = {
    id: clusterId(session),
    ec2: session.clients.ec2Reads,
    config,
    hints: session.hints,
    firstBlock,
  };
  const image = await resolveImage(session, settled.imageId);
  const { instanceType, keyPair, nodes, dataVolumeGiB, strategy, operator } = settled;
  const { cautions, ...place } = await choosePlacement(
    context,
    { current: existing, kept: findKept(request), nodes },
    { cloud: session.cloud.kind, account: session.account, calls: listAwsCalls(release) },
  );
  const living = zonesIn(place, settled);
  const { architecture = null } = image;
  const fitting = { name: instanceType, zones: living, architecture };
  const isNew = existing?.choices?.instanceType !== instanceType;
  const zones = isNew || living === null ? await chooseZones(session, fitting) : living;
  const spec: ClusterSpec = {
    ...context.id,
    release: release.name,
    region: config.region,
    zones,
    ...place,
    nodes,
    ...marked,
    instanceType,
    keyPair,
    dataVolumeGiB,
    imageId: image.image.id,
    ...(image.rootDevice === undefined ? {} : { rootDevice: image.rootDevice }),
    operatorCidr: operator.cidr ?? (await chooseOperatorBlock(session, place)),
    peerPorts: requireProvisioning(release).peerPorts,
    ...clientsIn(settled),
    ...namesIn(session, existing),
    userData: userDataOf(release.userData, await readSecretsNote(recordsOf(session))),
    lifetime,
    ...boundaryOf(config),
    ...release.stack,
    stateBucket,
    choices: { strategy, operatorFrom: operator.from, imageFrom: settled.imageId === null ? 'name' : 'id' },
  };
  refuseMalformed(spec, session);
  return {
    spec: addBucketOwner(addArchive(spec, release, existing), session),
    image,
    strategy,
    changes,
    cautions: [...cautions, ...secondaryBlockCautions(image, place.network)],
    isSshBlocked: isClosedTo(operator.cidr, existing),
  };
}

/** A new or growing cluster needs room for its upgrades. Otherwise the plan decides, because a repair may need no further connection. */
function countSpareConnections(existing: ClusterDescription | null, nodes: number): 0 | 1 {
  return existing === null || nodes > existing.nodes.length ? 1 : 0;
}

function findKept({ kept = { block: null } }: SpecRequest): KnownPlacement {
  return kept;
}

/** The resize that determines the number of nodes. The stack is marked with it until it ends. */
function chooseResize(
  request: SpecRequest,
  existing: ClusterDescription | null,
): { readonly resize: ClusterSpec['resize']; readonly marked: Pick<ClusterSpec, 'resize'> } {
  const resize = request.resize ?? existing?.resize;
  return { resize, marked: resize === undefined || resize.from === resize.to ? {} : { resize } };
}

function resolveImage(
  { image, clients, release, hints }: ClusterSession,
  id: string | null,
): Promise<ChosenImage> {
  return image === undefined ? chooseImage(clients.ec2Reads, release, id, hints) : Promise.resolve(image);
}

/** The zones of the existing subnets, else those of the cluster. Null if it has none yet. */
function zonesIn(
  { network }: Pick<ClusterSpec, 'network'>,
  { zones }: ResolvedSettings,
): ResolvedSettings['zones'] {
  return network === undefined ? zones : Object.keys(network.subnets);
}

/**
 * Determines the default CIDR block with SSH access. Instances without public addresses need a bastion or an explicit block, because this
 * machine's public address cannot reach them.
 */
async function chooseOperatorBlock(
  session: ClusterSession,
  { cidr, network }: Pick<ClusterSpec, 'cidr' | 'network'>,
): Promise<string> {
  const place = placeOf(session);
  const isReached = place.kind === 'local' || place.via !== undefined || network?.publicAddresses !== 'no';
  if (isReached) return findOperatorBlock(place, cidr, session.findSourceAddress);
  throw CommandFailed.of(
    'operator-address-unknown',
    1,
    `Machines without public addresses are reached through a bastion or a VPN: specify the bastion with ${sources.via.flag}, or your source addresses with ${sources.operatorCidr.flag}.`,
  );
}

/** Returns the spec's DNS settings, omitting the field if the cluster has no DNS records. */
function namesIn(session: AccountSession, existing: ClusterDescription | null): Pick<ClusterSpec, 'names'> {
  const names = namesOf(session.config, existing, usualDomain(clusterId(session)));
  return names === undefined ? {} : { names };
}

/** Returns the spec's `clients` field. It is omitted if clients were never allowed, because an older release's stack does not know it. */
function clientsIn({ clients }: ResolvedSettings): Pick<ClusterSpec, 'clients'> {
  return clients === undefined ? {} : { clients };
}

/** Only the archive's permissions need the bucket's owner. The field is omitted otherwise, because an older release's stack does not know it. */
function addBucketOwner(spec: ClusterSpec, { config, account }: AccountSession): ClusterSpec {
  const stateBucketOwner = config.stateBucketOwner ?? account;
  return spec.archiveAccess === true && stateBucketOwner !== undefined ? { ...spec, stateBucketOwner } : spec;
}

/** Returns the spec's `permissionsBoundary` field. It is omitted unless configured, because an older release's stack does not know it. */
function boundaryOf({ permissionsBoundary }: Config): Pick<ClusterSpec, 'permissionsBoundary'> {
  return permissionsBoundary === undefined ? {} : { permissionsBoundary };
}

/** Whether SSH to a cluster is open to another CIDR block than the detected or requested one. */
export async function isLockedOut(session: ClusterSession, current: ClusterDescription): Promise<boolean> {
  const { config, release } = session;
  const standing = {
    current,
    release: release.name,
    sourceBlock: await detectOperatorBlock(session, current),
    expires: null,
  };
  return isClosedTo(resolveSettings(config, standing).settled.operator.cidr, current);
}

/** Detects this machine's CIDR block as AWS sees it, unless the cluster's SSH rule was set explicitly. Null if it is not detected. */
async function detectOperatorBlock(
  session: ClusterSession,
  existing: ClusterDescription | null,
  request: SpecRequest = {},
): Promise<string | null> {
  if (existing === null || !followsOperator(session.config, existing)) return null;
  if (request.operatorBlock !== undefined) return request.operatorBlock;
  const { via, publicAddresses } = session.config;
  // Safety rule: for a private cluster, omitting `--via` must not replace the bastion's SSH rule with this machine's public address, which
  // cannot reach the instances.
  if (via === undefined && existing.network?.publicAddresses === 'no' && publicAddresses !== 'yes')
    return null;
  return findOperatorBlock(placeOf(session), existing.cidr, session.findSourceAddress).catch(() => null);
}

/** The settings that determine the operator's source address. */
function placeOf({ cloud, config }: AccountSession): Parameters<typeof findOperatorBlock>[0] {
  return { kind: cloud.kind, ...(config.via === undefined ? {} : { via: config.via }) };
}

/** Refuses an invalid spec, with messages that name the setting. */
function refuseMalformed(spec: ClusterSpec, { hints }: AccountSession): void {
  const { error } = clusterSpecSchema.safeParse(spec);
  if (error === undefined) return;
  const sentences = error.issues.map(({ path: [field, ...rest], message }) => {
    const name = String(field);
    const where =
      name in sources ? (hints.setting?.(name) ?? nameFlagAndVariable(name as keyof Config)) : name;
    return `${[where, ...rest].join('.')}: ${message}.`;
  });
  throw CommandFailed.ofInput(sentences);
}

/** Chooses or checks the zones for an instance type that the cluster does not use yet. A type that is in use needs no check. */
async function chooseZones(
  session: ClusterSession,
  fitting: InstanceTypeRequest,
): Promise<readonly string[]> {
  const [seen, available] = await Promise.all([
    session.describeInstanceType?.(fitting.name) ?? ({ type: 'unknown', zones: 'unknown' } as const),
    fitting.zones ?? listAvailableZones(session.clients.ec2Reads),
  ]);
  return chooseZonesForType(fitting, seen, available, session.hints);
}
