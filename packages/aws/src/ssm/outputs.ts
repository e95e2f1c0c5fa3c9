import type { SSMClient } from '@aws-sdk/client-ssm';
import { tagKeys } from '../ec2/tags.js';
import { putParameter } from './consistency.js';
import { parameterFolders } from './parameter-folders.js';
import { ClusterSecrets, listParametersBelow } from './secrets.js';

/** The cluster whose outputs are published. */
export interface OutputsOf {
  readonly environment: string;
  readonly cluster: string;
  /** The expiry of a temporary environment (ISO 8601), or null. */
  readonly expires: string | null;
  /** Further tags for new parameters. */
  readonly tags?: Readonly<Record<string, string>> | undefined;
}

/**
 * Synchronizes the plain-text parameters under `/moult/ENVIRONMENT/CLUSTER-outputs/` with these values, which must not be secrets. Changed
 * ones are written and others deleted. Returns the names that changed. Rejects with SSM's error.
 */
export async function publishOutputs(
  ssm: SSMClient,
  { environment, cluster, expires, tags = {} }: OutputsOf,
  values: Readonly<Record<string, string>>,
): Promise<readonly string[]> {
  const folder = new ClusterSecrets(ssm, { environment, cluster: parameterFolders(cluster).outputs });
  const known = await readValuesBelow(ssm, folder.path);
  const Tags = [
    ...Object.entries(tags).map(([Key, Value]) => ({ Key, Value })),
    { Key: tagKeys.environment, Value: environment },
    { Key: tagKeys.cluster, Value: cluster },
    ...(expires === null ? [] : [{ Key: tagKeys.expires, Value: expires }]),
  ];
  const changed = Object.entries(values).filter(([name, value]) => known.get(name) !== value);
  for (const [name, Value] of changed) {
    const parameter = { Name: `${folder.path}/${name}`, Value, Type: 'String' } as const;
    // PutParameter accepts tags only for a new parameter, and a listing can miss one that is very new.
    if (!known.has(name) && (await putParameter(ssm, { ...parameter, Tags })) === 'written') continue;
    await putParameter(ssm, { ...parameter, Overwrite: true });
  }
  const gone = [...known.keys()].filter((name) => values[name] === undefined);
  await folder.delete(gone);
  return [...changed.map(([name]) => name), ...gone];
}

async function readValuesBelow(ssm: SSMClient, path: string): Promise<ReadonlyMap<string, string>> {
  const found = (await listParametersBelow(ssm, `${path}/`)).map(
    ({ Name = '', Value = '' }) => [Name.slice(path.length + 1), Value] as const,
  );
  return new Map(found.filter(([name]) => !name.includes('/')));
}
