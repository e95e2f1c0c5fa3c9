import type { EC2Client } from '@aws-sdk/client-ec2';
import { thisProcess } from '@moult/aws/internal';
import { build } from '../build.js';
import type { BuildResult } from '../build/result.js';
import { loadDefinition, type LoadedDefinition, type ProvidedModules } from '../definition/load.js';
import { withServiceVersion } from '../definition/service-version.js';
import { prepareDirectories, parametersOf, type BuildFlags } from './options.js';
import type { Terminal } from './terminal.js';
import { watchFor } from './watch-for.js';

/** Loads a folder's definition and applies `--set` and `--service-version`. */
export async function loadFolderDefinition(
  folder: string,
  { set, serviceVersion }: Pick<BuildFlags, 'set' | 'serviceVersion'>,
  modules?: ProvidedModules,
): Promise<LoadedDefinition> {
  const loaded = await loadDefinition(folder, parametersOf(set), modules);
  return serviceVersion === undefined ? loaded : withServiceVersion(loaded, serviceVersion);
}

/** Runs the `build` command for a folder with the given flags. */
export async function buildFolder(
  folder: string,
  flags: BuildFlags,
  context: Pick<Terminal, 'screen'> & {
    readonly ec2: EC2Client;
    readonly environment: Readonly<Record<string, string | undefined>>;
    readonly signal: AbortSignal;
    readonly modules?: ProvidedModules;
  },
): Promise<BuildResult> {
  const { ec2, environment, signal } = context;
  const loaded = await loadFolderDefinition(folder, flags, context.modules);
  return build(loaded, {
    ec2,
    mode: flags.test === true ? 'test' : flags.force === true ? 'force' : 'publish',
    watch: watchFor(context, flags),
    ...prepareDirectories(environment),
    subnetId: flags.subnet,
    admit: flags.admit,
    sourceKind: flags.source,
    keepOnFailure: flags.keepOnFailure === true,
    signal,
    environment,
    owner: thisProcess(),
    now: () => new Date(),
  });
}
