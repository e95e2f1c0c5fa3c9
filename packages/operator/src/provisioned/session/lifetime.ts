import { type Clients, listResources, listVpcs, type Resource } from '@moult/aws/internal';
import type { Lifetime } from '@moult/cluster-stack/internal';

/** The fields of a resource that determine its environment's lifetime. */
type Dated = Pick<Resource, 'kind' | 'expires'>;

/**
 * Determines an environment's lifetime from the tags of existing resources, so that no flag can make a permanent one throwaway. After a `destroy` has
 * removed the network, the retained data decides.
 */
export async function readLifetime(
  { ec2Reads }: Pick<Clients, 'ec2Reads'>,
  { environment, cluster }: { readonly environment: string; readonly cluster: string },
  asked: string | undefined,
): Promise<Lifetime> {
  const own = (await listVpcs(ec2Reads)).find(
    (vpc) => vpc.environment === environment && vpc.cluster === cluster,
  );
  if (own !== undefined) return lifetimeBy([{ kind: 'vpc', expires: own.expires }], asked);
  const resources = await listResources(ec2Reads, environment);
  return lifetimeBy(
    resources.filter((one) => one.cluster === cluster),
    asked,
  );
}

/**
 * Derives the lifetime from the VPC's tags, or without a VPC from all resources. One permanent resource makes the environment permanent, so
 * that another's expiry cannot delete its data. Pure.
 */
export function lifetimeBy(resources: readonly Dated[], asked: string | undefined): Lifetime {
  const network = resources.filter(({ kind }) => kind === 'vpc');
  const deciding = network.length > 0 ? network : resources;
  if (deciding.some(({ expires }) => expires === undefined)) return { kind: 'lasting' };
  const [last] = deciding.flatMap(({ expires }) => expires ?? []).sort((one, other) => order(other, one));
  const expires = last ?? asked;
  return expires === undefined ? { kind: 'lasting' } : { kind: 'throwaway', expires };
}

/** Compares two timestamps in ascending order. */
function order(one: string, other: string): number {
  return Date.parse(one) - Date.parse(other);
}
