import { defaultStateBucket } from '../account/default-state-bucket.js';
import type { AccountSession } from '../provisioned/session/cluster-session.js';

type Searcher = Pick<AccountSession, 'account' | 'config' | 'places' | 'stateBucket'>;

/**
 * Says why the session's bucket lacks something of another environment, if that environment keeps its backups elsewhere or may do so. A
 * restore reads only the bucket and the region of its target. Empty if both are known to share them. Pure.
 */
export function explainOtherPlace(session: Searcher, environment: string): readonly string[] {
  const { config, places, stateBucket } = session;
  const target = config.environment;
  if (environment === target) return [];
  const searched = `${target} reads only the bucket ${stateBucket} in ${config.region}`;
  const copyTo = places?.get(environment)?.backup?.copyTo;
  if (copyTo === target)
    return [
      `${searched}, to which ${environment} has not copied it. Each backup of ${environment} finishes the pending copies.`,
    ];
  const difference = findDifference(session, environment);
  if (difference === null) return [];
  const remedy =
    difference.key === 'region'
      ? `Set backup.copyTo of ${environment} to '${target}', or restore into an environment beside ${environment}.`
      : `Restore into an environment with the same account, region and bucket as ${environment}.`;
  return [`${environment} ${difference.phrase}, and ${searched}.`, remedy];
}

/** How an environment's place differs from the session's. A key that only the session's environment sets may differ too. */
function findDifference(
  { account = '', config, places, stateBucket }: Searcher,
  environment: string,
): { readonly key: 'account' | 'region' | 'stateBucket'; readonly phrase: string } | null {
  const [source, target] = [places?.get(environment), places?.get(config.environment)];
  if (source === undefined || target === undefined) return null;
  const own = { account, region: config.region, stateBucket };
  const usualBucket =
    target.stateBucket === undefined ? stateBucket : defaultStateBucket(account, config.region);
  const other = { stateBucket: usualBucket, ...source };
  const keys = ['account', 'region', 'stateBucket'] as const;
  const key = keys.find((one) => (other[one] ?? own[one]) !== own[one]);
  if (key !== undefined) return { key, phrase: `has the ${key} ${other[key] ?? ''}` };
  const unknown = keys.find((one) => other[one] === undefined && target[one] !== undefined);
  return unknown === undefined
    ? null
    : { key: unknown, phrase: `names no ${unknown}, so it may have another one` };
}
