import type { ClusterCaller } from '../cluster/command.js';
import * as current from '../cluster/defined-cluster.js';
import { type AccessOptions, accessRequest } from '../provisioned/commands/access-request.js';

/** The commands of a defined cluster, as released programs implement them. */
export interface ClusterCommands extends Omit<current.ClusterCommands, 'manageAccess'> {
  /** @deprecated Use `manageAccess`. */
  runAccess(
    words: readonly string[],
    options: AccessOptions,
    answer?: (data: unknown) => void,
  ): Promise<void>;
}

/** Creates the commands of one cluster in one environment. */
export function createClusterCommands(caller: ClusterCaller): ClusterCommands & current.ClusterCommands {
  const commands = current.createClusterCommands(caller);
  return {
    ...commands,
    // oxlint-disable-next-line typescript/no-deprecated -- Released programs call it.
    runAccess: async (words, options, answer) => commands.manageAccess(accessRequest(words, options), answer),
  };
}
