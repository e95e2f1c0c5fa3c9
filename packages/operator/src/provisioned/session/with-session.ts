import { variable } from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';
import type { Config } from '../../config/config.js';
import { readSettings } from '../../account/command-setup.js';
import type { ClusterSession } from './cluster-session.js';
import type { SessionOptions } from './open-session.js';
import { withOpenSession, withStartedCommand } from './start-command.js';
import { commandHints } from '../../render/command-hints.js';
import type { DesiredDeployment } from '../release/desired-deployment.js';
import { processFrontend } from '../../program/frontend.js';
import { selectHintOptions } from './hint-options.js';

/** The inputs of every command of a release. */
export interface Invocation {
  readonly release: DesiredDeployment;
  /** The command's name. */
  readonly command: string;
  readonly environment: NodeJS.ProcessEnv;
  readonly options: Readonly<Record<string, unknown>>;
  /** The positional arguments. */
  readonly operands?: readonly string[];
  /** The arguments after the command, verbatim. */
  readonly args: readonly string[];
  /** The names of the built-in services. */
  readonly serviceNames?: readonly string[];
  /** Settings that the command supplies itself, overriding the user's. */
  readonly fixed?: Readonly<Partial<Config>>;
  /** `to-last`: the command makes changes for minutes, so its credentials must not expire half-way. */
  readonly credentials?: 'to-last';
  /** `unsaid`: Ctrl-C is the normal way to exit, so no notice is printed. */
  readonly interrupts?: 'unsaid';
}

/** Reads the configuration, opens the session, does the work, and closes it again. */
export async function withSession<Code extends number>(
  invocation: Invocation,
  work: (session: ClusterSession) => Promise<Code>,
): Promise<Code> {
  return withSessionOptions(invocation, (parts) => withOpenSession(parts, work));
}

/** Like `withSession`, but opens no session, for commands that create their own environment. */
export async function withSessionOptions<Code extends number>(
  invocation: Invocation,
  work: (parts: SessionOptions) => Promise<Code>,
): Promise<Code> {
  const { release, command, environment } = invocation;
  // Nx targets set `MOULT_NX`, so that suggested commands use the `nx run` form.
  const through = environment['MOULT_NX'] === undefined ? 'bin' : 'nx';
  const [scope] = /^@[^/]+\//.exec(release.package.name) ?? [];
  const starter = variable(environment, 'MOULT_COMMAND');
  const hints = commandHints(release.name, command, through, {
    ...selectHintOptions(invocation),
    scope,
    starter,
  });
  const { config, checks } = await readSettings(invocation);
  refuseReservedName(config, invocation);
  // The local folder for logs and Terraform's working files. All durable state is in the state bucket.
  const home = variable(environment, 'MOULT_HOME') ?? '.moult';
  const { credentials, interrupts } = invocation;
  const frontend = processFrontend();
  return withStartedCommand(
    { config, checks, release, environment, hints, home, frontend, credentials, interrupts },
    work,
  );
}

/**
 * Refuses a cluster name that is another service's name, because releases that predate cluster names treat the cluster with their service's
 * name as their own.
 */
function refuseReservedName({ cluster }: Config, { release, serviceNames = [] }: Invocation): void {
  if (cluster === undefined || cluster === release.service.name || !serviceNames.includes(cluster)) return;
  const because = `The cluster name ${cluster} is reserved for the service ${cluster}: choose another name with --cluster.`;
  throw CommandFailed.of('other-service', 4, because);
}
