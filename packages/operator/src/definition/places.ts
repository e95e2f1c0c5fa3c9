import { partitionOf } from '@moult/cluster-stack/internal';
import type { ClusterOptions } from '../account/settings/define-cluster.js';

/** Where the definition puts an environment. A key is absent if a flag, a variable or the credentials decide it. */
export type Place = Pick<
  ClusterOptions,
  'account' | 'adopted' | 'backup' | 'region' | 'stateBucket' | 'stateBucketOwner'
>;

/** The place of each environment of a cluster, by its name. */
export type Places = ReadonlyMap<string, Place>;

/** An environment's place, as far as it is known. */
export type KnownPlace = Readonly<Partial<Record<'account' | 'region' | 'stateBucket', string | undefined>>>;

/** The environment that `backup.copyTo` names. */
export type CopyDestination = { readonly environment: string } & (
  | { readonly kind: 'invalid'; readonly because: string }
  | { readonly kind: 'valid'; readonly place: Place & { readonly region: string } }
);

/**
 * Returns the destination of an environment's backups, or null if they are not copied. Safety rule: it is in another region and has another
 * bucket, because copies have the paths and tags of their originals, which deleting a copy would otherwise delete. Pure.
 */
export function findCopyDestination(
  places: Places | undefined,
  source: string,
  known: KnownPlace,
): CopyDestination | null {
  const environment = places?.get(source)?.backup?.copyTo ?? false;
  if (environment === false) return null;
  const invalid = (because: string): CopyDestination => ({ kind: 'invalid', environment, because });
  const place = places?.get(environment);
  if (place === undefined) return invalid(`there is no environment ${environment}: add it to environments`);
  const { region } = place;
  if (region === undefined) return invalid(`the environment ${environment} needs the key region`);
  const conflict = findConflict({ ...place, region }, known);
  if (conflict !== null) return invalid(`the environment ${environment} ${conflict}`);
  return { kind: 'valid', environment, place: { ...place, region } };
}

function findConflict(place: Place & { readonly region: string }, source: KnownPlace): string | null {
  const { region, stateBucket, account = source.account } = place;
  if (place.adopted !== undefined) return 'is adopted, so no backup can be restored there';
  if (region === source.region) return `is in ${region} too: choose one in another region`;
  if (partitionOf(region) !== partitionOf(source.region ?? region)) return 'is in another partition of AWS';
  if (stateBucket !== undefined && stateBucket === source.stateBucket)
    return `has the same stateBucket: give it one in ${region}`;
  if (account !== (source.account ?? account)) return 'is in another account, to which Moult cannot copy';
  return null;
}
