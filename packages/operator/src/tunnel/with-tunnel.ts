import { once } from 'node:events';
import { join } from 'node:path';
import { openInBrowser } from '../program/open-in-browser.js';
import type { ClientSupport, Dial } from '@moult/service';
import { programVariables, shellLines } from './client-variables.js';
import { dialLeader } from './dial-member.js';
import { openTunnels } from './open-tunnels.js';
import { runInside } from './run-inside.js';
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

/** The options of `connect`. */
export interface ConnectRequest {
  /** The program to run, and its arguments. If empty, the tunnel stays open until `stop` aborts. */
  readonly command: readonly string[];
  /** `shown` opens the service's web UI in the browser. */
  readonly page: 'shown' | 'left';
  /** The program's environment, in addition to the cluster's variables. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Closes the tunnel. */
  readonly stop: AbortSignal;
  /** Prints a message for the operator. */
  readonly say: (line: string) => void;
  /** Prints a line for a shell to evaluate. */
  readonly print: (line: string) => void;
  /** A function to run instead of a program. It receives the client's variables. The tunnel closes on `stop` even if it has not ended. */
  readonly use?: (
    variables: Readonly<Record<string, string | undefined>>,
    stop: AbortSignal,
  ) => Promise<void>;
  /** Opens a URL. Default: the desktop's browser. */
  readonly show?: (url: string) => Promise<void>;
}

/** Opens the tunnel, serves the request and closes the tunnel. Returns the program's exit code, or 0. */
export async function withTunnel(
  { name, client, members, findLeader, secrets, shell }: TunnelTarget,
  { command, page, environment, stop, say, print, use, show = openInBrowser }: ConnectRequest,
): Promise<number> {
  const routes = client.addresses === 'leader' ? [dialLeader(members, findLeader), ...members] : members;
  await using tunnels = await openTunnels(routes, client.addresses, say);
  await using files = await writeSecretFiles(
    (folder) => client.settings(tunnels.addresses, secrets, folder).files,
  );
  const settings = client.settings(tunnels.addresses, secrets, files.folder);
  if (page === 'shown') {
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
  if (command.length > 0) {
    const variables = programVariables(settings, files.folder);
    // `return await` is required, because the tunnel closes when this function returns.
    return await runInside(command, { ...environment, ...variables });
  }
  if (page === 'shown') say('connected until Ctrl-C');
  else {
    say(`${name} is connected until Ctrl-C. In another shell:`);
    for (const line of shellLines(settings, files.folder)) print(line);
    say(`then, for example: ${client.example}`);
    say(`or open a shell that has these variables: ${shell}`);
  }
  if (!stop.aborted) await once(stop, 'abort');
  return 0;
}
