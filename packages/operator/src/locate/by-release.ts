import { variable } from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';
import { readSettings } from '../account/command-setup.js';
import type { Config } from '../account/settings/config.js';
import type { DesiredDeployment } from '../provisioned/release/desired-deployment.js';
import { commandHints } from '../messages/command-hints.js';
import type { LocatedProvisioned, StartTraits } from './located-cluster.js';
import { selectHintOptions } from './hints.js';

/** The command line of a ready-made release. */
export interface ReleaseInvocation {
  readonly release: DesiredDeployment;
  readonly environment: NodeJS.ProcessEnv;
  readonly options: Readonly<Record<string, unknown>>;
  /** The arguments after the command, verbatim. */
  readonly args: readonly string[];
  /** The names of the built-in services. */
  readonly serviceNames: readonly string[];
}

/** Placeholders for required settings, because throwaway environments generate their own name and key pair. */
const throwaway: Readonly<Partial<Config>> = { environment: 'throwaway', keyPair: 'throwaway' };

/**
 * Locates the cluster of a ready-made release by flags, variables and the settings in `moult.config.ts`.
 * @throws {CommandFailed} (1) if a setting is missing or invalid; (4) if the cluster's name is reserved.
 */
export async function locateByRelease(
  invocation: ReleaseInvocation,
  command: Pick<StartTraits, 'environment'> & { readonly name: string },
): Promise<LocatedProvisioned> {
  const { release, environment } = invocation;
  // Nx targets set `MOULT_NX`, so that suggested commands use the `nx run` form.
  const through = environment['MOULT_NX'] === undefined ? 'bin' : 'nx';
  const [scope] = /^@[^/]+\//.exec(release.package.name) ?? [];
  const starter = variable(environment, 'MOULT_COMMAND');
  const hints = commandHints(release.name, command.name, through, {
    ...selectHintOptions(invocation),
    scope,
    starter,
  });
  const { config, checks } = await readSettings({
    ...invocation,
    fixed: command.environment === 'throwaway' ? throwaway : {},
  });
  refuseReservedName(config, invocation);
  // The local folder for logs and Terraform's working files. All durable state is in the state bucket.
  const home = variable(environment, 'MOULT_HOME') ?? '.moult';
  const readStart = () => ({ config, checks, release, home });
  return { kind: 'provisioned', hints, variables: environment, definition: null, readStart };
}

/**
 * Refuses a cluster name that is another service's name, because releases that predate cluster names treat the cluster with their service's
 * name as their own.
 */
function refuseReservedName({ cluster }: Config, { release, serviceNames }: ReleaseInvocation): void {
  if (cluster === undefined || cluster === release.service.name || !serviceNames.includes(cluster)) return;
  const because = `The cluster name ${cluster} is reserved for the service ${cluster}: choose another name with --cluster.`;
  throw CommandFailed.of('other-service', 4, because);
}
