import { once } from 'node:events';
import { join } from 'node:path';
import type { ClientSupport, Dial } from '@moult/service';
import { programVariables, shellLines } from './client-variables.js';
import { dialLeader } from '../../account/tunnel/dial-member.js';
import { openTunnels } from '../../account/tunnel/open-tunnels.js';
import { writeSecretFiles } from './secret-files.js';

/** The cluster that local clients connect to. */
export interface TunnelTarget {
  /** The display name: `prod/consul`. */
  readonly name: string;
  readonly client: ClientSupport;
  readonly members: readonly Dial[];
  /** The leader's position in `members`, or -1. Called for each connection of a client that needs the leader. */
  readonly findLeader: () => Promise<number>;
  readonly secrets: ReadonlyMap<string, string>;
  /** The command that opens a shell with all variables. */
  readonly shell: string;
}

type Variables = Readonly<Record<string, string | undefined>>;

/** The options of `connect`. Without `run` or `use`, the tunnel stays open until the command is interrupted. */
export interface ConnectRequest {
  /** Runs a program with these variables, and returns its exit code. The tunnel stays open until it ends, because it handles Ctrl-C itself. */
  readonly run?: ((variables: Variables) => Promise<number>) | undefined;
  /** Runs a function with the client's variables. The tunnel closes on `stop` even if the function has not ended. */
  readonly use?: (variables: Variables, stop: AbortSignal) => Promise<void>;
  /** Opens the URL of the service's web UI. Omit to leave it closed. */
  readonly show?: ((url: string) => Promise<void>) | undefined;
  /** Prints a line for a shell to evaluate. */
  readonly print?: (line: string) => void;
}

/** The command that the tunnel belongs to. */
export interface TunnelContext {
  /** The program's environment, in addition to the cluster's variables. */
  readonly environment: Variables;
  /** Closes the tunnel. */
  readonly stop: AbortSignal;
  readonly say: (line: string) => void;
}

/** Opens the tunnel, serves the request and closes the tunnel. Returns the program's exit code, or 0. */
export async function withTunnel(
  { name, client, members, findLeader, secrets, shell }: TunnelTarget,
  { environment, stop, say, print = say, run, use, show }: ConnectRequest & TunnelContext,
): Promise<number> {
  const routes = client.addresses === 'leader' ? [dialLeader(members, findLeader), ...members] : members;
  await using tunnels = await openTunnels(routes, client.addresses, say);
  await using files = await writeSecretFiles(
    (folder) => client.settings(tunnels.addresses, secrets, folder).files,
  );
  const settings = client.settings(tunnels.addresses, secrets, files.folder);
  if (show !== undefined) {
    const url = `http://${tunnels.addresses[0] ?? ''}${client.page ?? '/'}`;
    say(`${name}: ${url}`);
    if ('token' in settings.files) say(`log in with the token in ${join(files.folder, 'token')}`);
    void show(url);
  }
  if (use !== undefined) {
    stop.throwIfAborted();
    await Promise.race([once(stop, 'abort'), use(programVariables(settings, files.folder), stop)]);
    stop.throwIfAborted();
    return 0;
  }
  // `return await` is required, because the tunnel closes when this function returns.
  if (run !== undefined) return await run({ ...environment, ...programVariables(settings, files.folder) });
  if (show !== undefined) say('connected until Ctrl-C');
  else {
    say(`${name} is connected until Ctrl-C. In another shell:`);
    for (const line of shellLines(settings, files.folder)) print(line);
    say(`then, for example: ${client.example}`);
    say(`or open a shell that has these variables: ${shell}`);
  }
  if (!stop.aborted) await once(stop, 'abort');
  return 0;
}
