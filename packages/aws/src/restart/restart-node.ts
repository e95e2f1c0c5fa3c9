import type { ServerPattern } from '@moult/service';
import { withLeaveCommand } from '../adopted/leave-command.js';
import { withNodeVariables } from '../adopted/node-variables.js';
import type { AdoptedNode } from '../adopted/site.js';
import type { GuestQuery } from '../guest/query-guest.js';

/** The units and the data location of a created or adopted node. */
export interface RestartNode extends Pick<AdoptedNode, 'companions' | 'data' | 'name' | 'user' | 'volume'> {
  /** The member's systemd unit, without `.service`. */
  readonly unit: string;
  /** The mount point of the file system that must hold `data`. */
  readonly mountedAt: string;
  /** The words of the command that removes a server from its cluster. */
  readonly leaveCommand?: readonly string[] | undefined;
  /** Identifies the member's server process. Only a script needs it. */
  readonly server?: ServerPattern;
}

/** Prepares a script for a node. Its arguments are the unit, the data directory, the volume, the mount point, and then `more`. Pure. */
export function bindScript(
  script: string,
  node: RestartNode,
  more: readonly string[] = [],
): Pick<GuestQuery<unknown>, 'arguments' | 'script'> {
  return {
    script: withLeaveCommand(withNodeVariables(script, node), node.leaveCommand),
    arguments: [node.unit, node.data, node.volume, node.mountedAt, ...more],
  };
}
