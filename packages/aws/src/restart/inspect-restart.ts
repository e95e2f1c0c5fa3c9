import type { ServerPattern } from '@moult/service';
import { z } from 'zod';
import { queryGuest } from '../guest/query-guest.js';
import type { SshSession } from '../ssh/session.js';
import { bindScript, type RestartNode } from './restart-node.js';
import { inspectScript } from './scripts/inspect.js';

/** The facts that decide whether a node can be stopped and rebooted. */
export interface RestartFacts {
  /** Whether the unit's stop command takes the server out of its cluster. */
  readonly leaves: boolean;
  /** The service name of every server on the instance. */
  readonly servers: readonly string[];
  /** The mount points with data that a reboot would not restore. */
  readonly unmounted: readonly string[];
  /** The mount points with data for which the service does not wait at boot. */
  readonly unordered: readonly string[];
  /** The mount points with data whose device `/etc/fstab` names by a number that can change at boot. */
  readonly misnamed: readonly string[];
  /** The mount points with data on instance store. */
  readonly ephemeral: readonly string[];
  /** The scripts and cloud-init configurations that run at every boot. They may contain secrets. */
  readonly bootFiles: readonly { readonly path: string; readonly text: string }[];
}

/** The search for linked directories stops after 5 s, and the rest takes a few seconds on a busy instance. */
const deadlineMs = 15_000;

const schema: z.ZodType<RestartFacts> = z.object({
  leaves: z.boolean(),
  servers: z.array(z.string()),
  unmounted: z.array(z.string()),
  unordered: z.array(z.string()),
  misnamed: z.array(z.string()),
  ephemeral: z.array(z.string()),
  bootFiles: z.array(
    z.object({
      path: z.string(),
      text: z.string().transform((text) => Buffer.from(text, 'base64').toString()),
    }),
  ),
});

/** Inspects a node, whether or not its member runs. `patterns` are those of all known services, by name. Changes nothing. */
export function inspectRestart(
  session: SshSession,
  node: RestartNode,
  patterns: Readonly<Record<string, ServerPattern>>,
): Promise<RestartFacts> {
  const servers = Object.entries(patterns).flatMap(([name, one]) => [name, one.process, one.openFile]);
  return queryGuest(session, { ...bindScript(inspectScript, node, servers), schema, deadlineMs });
}
