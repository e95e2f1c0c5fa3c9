import type { Config } from '../account/settings/config.js';
import type { ClusterOptions } from '../account/settings/define-cluster.js';
import { networkKeys, type ResolvedCluster } from './resolved.js';

/** The keys of a definition that say where an environment is, and how to reach, monitor and roll it out. They are not recorded or rehearsed. */
export const accessOptionKeys = [
  'account',
  'backup',
  'checks',
  'keyPair',
  'kmsKey',
  'operatorCidr',
  'region',
  'rollout',
  'stateBucket',
  'stateBucketOwner',
  'via',
] as const;

/** The values of {@link accessOptionKeys}. */
export type AccessOptions = Pick<ClusterOptions, (typeof accessOptionKeys)[number]>;

/** Maps each command-line setting to its key in a cluster definition, where the names differ. */
export const definitionKeys: Readonly<Partial<Record<keyof Config, string>>> = {
  environment: 'environments',
  cluster: 'name',
  dataVolumeGiB: 'volume.sizeGiB',
  cidr: 'network.cidr',
  zones: 'network.zones',
  subnets: 'network.subnets',
  publicAddresses: 'network.publicAddresses',
  reserveAddresses: 'network.reserveAddresses',
  hostedZone: 'network.hostedZone',
  domain: 'network.domain',
  settings: 'rollout',
};

/**
 * Converts a definition to command settings, not yet validated. Defaults are written out, because an omitted setting would keep the
 * cluster's current value. Pure.
 */
export function settingsOf(
  definition: ResolvedCluster,
  environment: string,
): Readonly<Record<string, unknown>> {
  const { name, nodes, instanceType, volume, network, clients, strategy, permissionsBoundary } = definition;
  const { publicAddresses = false, reserveAddresses = false, subnets, hostedZone } = network;
  return withoutUndefined({
    environment,
    cluster: name,
    nodes,
    instanceType,
    dataVolumeGiB: volume.sizeGiB,
    strategy,
    permissionsBoundary,
    clients: clients === 'none' ? ['none'] : ['group', ...clients],
    ...(hostedZone === undefined ? { hostedZone: 'none' } : { domain: `${name}.${environment}` }),
    ...(subnets === undefined ? {} : { publicAddresses, reserveAddresses }),
    // The settings reject the keys that a newer Moult may have added to a recorded network.
    ...Object.fromEntries(Object.entries(network).filter(([key]) => networkKeys.includes(key))),
  });
}

/** Converts a definition's access options (region, key pair and so on) to command settings, not yet validated. Pure. */
export function accessSettings(access: AccessOptions): Readonly<Record<string, unknown>> {
  const { region, keyPair, stateBucket, stateBucketOwner, via, operatorCidr, rollout: settings } = access;
  return withoutUndefined({ region, keyPair, stateBucket, stateBucketOwner, via, operatorCidr, settings });
}

/** A copy without the keys whose value is undefined, at any depth of plain objects. Pure. */
export function withoutUndefined<Value extends object>(value: Value): Value {
  const entries = Object.entries(value).flatMap(([key, inner]: [string, unknown]) =>
    inner === undefined ? [] : [[key, isPlainObject(inner) ? withoutUndefined(inner) : inner]],
  );
  return Object.fromEntries(entries) as Value;
}

/** Whether a value is an object literal. */
export function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return Object.prototype.toString.call(value) === '[object Object]';
}
