import type { Config } from '../../account/settings/config.js';
import { sources } from '../../account/settings/sources.js';
import type { HintOptions } from '../../messages/command-hints.js';
import { configFlags } from '../../account/settings/flags.js';

/** The settings that locate a cluster and give access to it. Its other settings are read from its state. */
const locationKeys: readonly (keyof Config)[] = [
  'environment',
  'cluster',
  'cloud',
  'region',
  'stateBucket',
  'stateBucketOwner',
  'keyPair',
  'identityFile',
  'via',
];

/**
 * Returns the flags and variables that a suggested command must repeat to reach the same cluster. The variables for the environment and the
 * cluster are included, because the user may have set them for one command only. Pure.
 */
export function selectHintOptions({
  args,
  environment,
  options,
}: {
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly options: Readonly<Record<string, unknown>>;
}): HintOptions {
  const given = configFlags(options);
  const flags = locationKeys.flatMap((key) => {
    const value = given[key];
    return typeof value === 'string' ? [[sources[key].flag, value] as const] : [];
  });
  const variables = (['environment', 'cluster'] as const).flatMap((key) => {
    const { variable } = sources[key];
    const name = environment[variable] ?? '';
    return name === '' || given[key] !== undefined ? [] : [[variable, name] as const];
  });
  return {
    variables: Object.fromEntries(variables),
    flags: Object.fromEntries(flags),
    args,
  };
}
