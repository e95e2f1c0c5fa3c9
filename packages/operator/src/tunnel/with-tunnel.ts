import { once } from 'node:events';
import { join } from 'node:path';
import { openInBrowser } from '../program/open-in-browser.js';
import type { ClientSupport, Dial } from '@moult/service';
import { programVariables, shellLines } from './client-variables.js';
import { openTunnels } from './open-tunnels.js';
import { runInside } from './run-inside.js';
import { secretFiles } from './secret-files.js';

/** A cluster that clients on this machine are to reach. */
export interface TunnelTarget {
  /** As people call it: `prod/consul`. */
  readonly name: string;
  readonly client: ClientSupport;
  readonly members: readonly Dial[];
  readonly secrets: ReadonlyMap<string, string>;
  /** The command that opens a shell with all variables. */
  readonly shell: string;
}

/** What is done with the tunnel. */
export interface ConnectRequest {
  /** A program and its arguments; empty: the tunnel is open until somebody ends it. */
  readonly command: readonly string[];
  /** `shown`: the service's page is opened in the browser. */
  readonly page: 'shown' | 'left';
  /** Variables of the program, beside those of the cluster. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Ends the tunnel. */
  readonly stop: AbortSignal;
  /** One line for an operator. */
  readonly say: (line: string) => void;
  /** One line for a shell. */
  readonly print: (line: string) => void;
  /** Shows a page to whoever typed the command. Absent: in the browser of the desktop. */
  readonly show?: (url: string) => Promise<void>;
}

/** Opens the tunnel, does what is asked for, and closes it. Gives the exit code of the program, or 0. */
export async function withTunnel(
  { name, client, members, secrets, shell }: TunnelTarget,
  { command, page, environment, stop, say, print, show = openInBrowser }: ConnectRequest,
): Promise<number> {
  await using tunnels = await openTunnels(members, client.addresses, say);
  const settings = client.settings(tunnels.addresses, secrets);
  await using files = await secretFiles(settings.files);
  if (page === 'shown') {
    const url = `http://${tunnels.addresses[0] ?? ''}${client.page ?? '/'}`;
    say(`${name}: ${url}`);
    if ('token' in settings.files) say(`log in with the token in ${join(files.folder, 'token')}`);
    void show(url);
  }
  if (command.length > 0) {
    const variables = programVariables(settings, files.folder);
    // Awaited: the tunnel closes when this returns.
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
