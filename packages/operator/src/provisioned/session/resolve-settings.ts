import type { ClientPort, ClusterClients, ClusterDescription } from '@moult/cluster-stack/internal';
import ipaddr from 'ipaddr.js';
import type { Config } from '../../account/settings/config.js';
import { sources, nameFlagAndVariable } from '../../account/settings/sources.js';
import { clientRefusals, clientsOf, clientsText } from './resolve-clients.js';
import { nameRefusals, networkPairs, networkRefusals } from './resolve-network.js';
import type { CommandHints } from '../../messages/command-hints.js';

/** The default settings of a new cluster. */
export const defaults: Pick<ResolvedSettings, 'nodes' | 'instanceType' | 'strategy' | 'dataVolumeGiB'> = {
  nodes: 3,
  instanceType: 't3.small',
  strategy: 'swap',
  dataVolumeGiB: 8,
};

/** A cluster's effective settings: the requested value, else the current one, else the default. */
export interface ResolvedSettings {
  readonly nodes: number;
  readonly instanceType: string;
  readonly keyPair: string;
  readonly dataVolumeGiB: number;
  readonly strategy: 'swap' | 'replace';
  /** The cluster's availability zones; null if there is no cluster yet and they have to be chosen. */
  readonly zones: readonly string[] | null;
  readonly operator: { readonly cidr: string | null; readonly from: 'given' | 'seen' };
  /** The allowed clients and their ports. Absent if clients were never allowed, so that only members may connect. */
  readonly clients?: ClusterClients;
  /** The explicitly chosen AMI; null to find the release's image by name and version. */
  readonly imageId: string | null;
}

/** The resolved settings, with their changes and refusals as lines to print. */
export interface SettingsResolution {
  readonly settled: ResolvedSettings;
  readonly changes: readonly string[];
  readonly refusals: readonly string[];
}

/** The existing cluster and the command's context. */
export interface ExistingCluster {
  /** Names settings in refusals. Default: by their flags. */
  readonly hints?: CommandHints;
  readonly current: ClusterDescription | null;
  readonly release: string;
  /** A resize, which overrides the requested number of nodes. */
  readonly resize?: ClusterDescription['resize'];
  /** The ports that the release serves to clients. Omit if there are none. */
  readonly clientPorts?: readonly ClientPort[] | undefined;
  /** This machine's CIDR block as AWS sees it. Null if it is unknown or was not looked up. */
  readonly sourceBlock: string | null;
  /** The environment's expiry time (ISO 8601), from its resources or else the flag. Null if it is permanent. */
  readonly expires: string | null;
}

/**
 * Resolves a command's settings. An omitted flag leaves an existing cluster unchanged. A differing one is reported as a change, or refused if the
 * cluster cannot apply it. Pure.
 */
export function resolveSettings(asked: Config, standing: ExistingCluster): SettingsResolution {
  const { current } = standing;
  const clients = clientsOf({ asked: asked.clients, current, ports: standing.clientPorts });
  const were = { ...defaults, ...current?.choices };
  const settled: ResolvedSettings = {
    nodes: chooseCount(asked, standing),
    instanceType: asked.instanceType ?? were.instanceType,
    keyPair: asked.keyPair,
    dataVolumeGiB: asked.dataVolumeGiB ?? were.dataVolumeGiB,
    strategy: asked.strategy ?? were.strategy,
    zones: current === null ? (asked.zones ?? null) : zonesOf(current),
    operator: chooseOperatorBlock(asked, standing),
    ...(clients === undefined ? {} : { clients }),
    imageId: chooseImageId(asked, standing),
  };
  return {
    settled,
    changes: changesOf(asked, settled, standing),
    refusals: refusalsOf(asked, settled, standing),
  };
}

/** Whether the operator's CIDR block must be detected, because none was given now or earlier. */
export function followsOperator(asked: Config, current: ClusterDescription | null): boolean {
  if (asked.operatorCidr !== undefined) return asked.operatorCidr === 'auto';
  return current?.choices?.operatorFrom !== 'given';
}

/**
 * Whether SSH is open to another CIDR block than the required one, and so blocked until Terraform has run. If either block is unknown, access is assumed
 * to be unchanged. Pure.
 */
export function isClosedTo(operatorCidr: string | null, current: ClusterDescription | null): boolean {
  const open = current?.choices?.operatorCidr;
  return open !== undefined && operatorCidr !== null && operatorCidr !== open;
}

/** The message that refuses a change of CIDR block. */
export function describeBlockChange(environment: string, from: string, to: string): string {
  return `${environment} has the CIDR block ${from} and cannot be moved to ${to}: its nodes keep their addresses.`;
}

/** A cluster's zones, in the order of its nodes. */
export function zonesOf({ nodes }: ClusterDescription): readonly string[] {
  return [...new Set(nodes.map(({ zone }) => zone))];
}

function chooseCount(asked: Config, { current, resize }: ExistingCluster): number {
  if (resize !== undefined) return Math.max(resize.from, resize.to);
  return asked.nodes ?? (current === null ? defaults.nodes : countOf(current));
}

function countOf({ nodes }: ClusterDescription): number {
  return Math.max(3, nodes.length);
}

function chooseOperatorBlock(
  asked: Config,
  { current, sourceBlock }: ExistingCluster,
): ResolvedSettings['operator'] {
  const previous = current?.choices;
  if (!followsOperator(asked, current))
    return { cidr: asked.operatorCidr ?? previous?.operatorCidr ?? null, from: 'given' };
  // If this machine's address cannot be detected, SSH stays open to the previous CIDR block.
  return { cidr: sourceBlock ?? previous?.operatorCidr ?? null, from: 'seen' };
}

/** Returns the explicitly chosen image id, or null. An id from an earlier command is kept only while the release stays the same. */
function chooseImageId(asked: Config, { current, release }: ExistingCluster): string | null {
  if (asked.imageId !== undefined) return asked.imageId === 'by-name' ? null : asked.imageId;
  return current?.choices?.imageFrom === 'id' && current.release === release ? current.imageId : null;
}

function changesOf(
  asked: Config,
  settled: ResolvedSettings,
  { current }: ExistingCluster,
): readonly string[] {
  const previous = current?.choices;
  if (previous === undefined) return [];
  const grown = `${String(settled.dataVolumeGiB)} GiB each, with their file systems`;
  const pairs: readonly (readonly [what: string, from: string, to: string, says?: string])[] = [
    ['instance type', previous.instanceType, settled.instanceType],
    ['key pair', previous.keyPair, settled.keyPair],
    ['data volumes', `${String(previous.dataVolumeGiB)} GiB`, `${String(settled.dataVolumeGiB)} GiB`, grown],
    ['strategy', previous.strategy, settled.strategy],
    ['SSH is open to', previous.operatorCidr, settled.operator.cidr ?? previous.operatorCidr],
    ['clients', clientsText(current?.clients), clientsText(settled.clients)],
    ...networkPairs(asked, current),
  ];
  return pairs.flatMap(([what, from, to, says]) =>
    from === to ? [] : [`changes: ${what}: ${from}, from now on ${says ?? to}`],
  );
}

function refusalsOf(asked: Config, settled: ResolvedSettings, standing: ExistingCluster): readonly string[] {
  const { current, expires, release, clientPorts: ports } = standing;
  return [
    ...clientRefusals({ asked: asked.clients, current, ports }, release),
    ...networkRefusals(asked, current),
    ...nameRefusals(asked, current),
    ...checkBlock(standing.hints?.setting?.('cidr') ?? nameFlagAndVariable('cidr'), asked.cidr),
    ...checkBlock(
      nameFlagAndVariable('operatorCidr'),
      asked.operatorCidr === 'auto' ? undefined : asked.operatorCidr,
    ),
    ...(current === null ? [] : shapeRefusals(asked, settled, current, standing)),
    // Refuses an `--expires` that differs from the tags of existing resources, even kept volumes, so that a flag cannot make a permanent
    // environment throwaway.
    ...(asked.expires !== undefined && asked.expires !== expires
      ? [
          `This environment ${expires === null ? 'is permanent' : `expires at ${expires}`}, which ${sources.expires.flag} does not change.`,
        ]
      : []),
  ];
}

function shapeRefusals(
  asked: Config,
  settled: ResolvedSettings,
  current: ClusterDescription,
  { resize }: ExistingCluster,
): readonly string[] {
  const count = countOf(current);
  const zones = zonesOf(current);
  const previous = current.choices?.dataVolumeGiB ?? 0;
  return [
    ...(settled.nodes === count || resize !== undefined
      ? []
      : [
          `This cluster has ${String(count)} nodes, not ${String(settled.nodes)}: the number of nodes cannot be changed until it runs a definition.`,
        ]),
    ...(asked.cidr === undefined || asked.cidr === current.cidr
      ? []
      : [describeBlockChange(current.environment, current.cidr, asked.cidr)]),
    ...(asked.zones === undefined || [...asked.zones].sort().join() === [...zones].sort().join()
      ? []
      : [
          `The volumes of this cluster are in ${zones.join(', ')} and cannot be moved to ${asked.zones.join(', ')}.`,
        ]),
    ...(settled.dataVolumeGiB >= previous
      ? []
      : [
          `The data volumes have ${String(previous)} GiB: a volume cannot shrink to ${String(settled.dataVolumeGiB)}.`,
        ]),
  ];
}

function checkBlock(setting: string, text: string | undefined): readonly string[] {
  if (text === undefined || ipaddr.IPv4.isValidCIDR(text)) return [];
  return [`${setting}: ${text} is not an IPv4 block like 10.77.0.0/16.`];
}
