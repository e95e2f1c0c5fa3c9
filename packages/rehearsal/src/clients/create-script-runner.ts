import type { WorkloadScripts } from '@moult/service';
import { connectToClients } from './clients-machine.js';
import type { ClusterRoute } from './messages.js';
import { deriveScriptPrefix } from '../workload/script-prefix.js';
import { ScriptRunner } from '../workload/scripts.js';

/** Creates the runner of a workload's scripts on the clients' machine of a route. */
export function createScriptRunner(
  scripts: WorkloadScripts,
  { application, asked, description }: ClusterRoute,
): ScriptRunner {
  if (application === null) throw new Error("a workload's scripts need the clients' machine");
  const { environment, nodes } = description;
  const prefix = deriveScriptPrefix(environment);
  const addresses = new Map(nodes.map(({ name, serviceAddress }) => [name, serviceAddress]));
  return new ScriptRunner({ scripts, credentials: application.credentials, addresses, prefix }, () =>
    connectToClients(application.place, asked),
  );
}
