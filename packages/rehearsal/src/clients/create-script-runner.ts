import { createHash } from 'node:crypto';
import type { WorkloadScripts } from '@moult/service';
import { connectToClients } from './clients-machine.js';
import type { ClusterRoute } from './messages.js';
import { ScriptRunner } from '../workload/scripts.js';

/** Creates the runner of a workload's scripts on the clients' machine of a route. */
export function createScriptRunner(
  scripts: WorkloadScripts,
  { application, asked, description }: ClusterRoute,
): ScriptRunner {
  if (application === null) throw new Error("a workload's scripts need the clients' machine");
  const { environment, nodes } = description;
  // The environment's name is random, so a copy of real data has none of these keys. They are valid names in most services.
  const prefix = `moult-${createHash('sha256').update(environment).digest('hex').slice(0, 8)}-`;
  const addresses = new Map(nodes.map(({ name, serviceAddress }) => [name, serviceAddress]));
  return new ScriptRunner({ scripts, credentials: application.credentials, addresses, prefix }, () =>
    connectToClients(application.place, asked),
  );
}
