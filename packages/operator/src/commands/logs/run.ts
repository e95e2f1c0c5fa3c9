import { createNodeAccess, type NodeOwner } from '../ssh/node-access.js';
import type { CommandRequest } from './index.js';
import { readLogs } from './read-logs.js';

/** Passes the nodes' log lines to the request's listener. */
async function run(owner: NodeOwner, request: CommandRequest): Promise<void> {
  await readLogs(await createNodeAccess(owner), request.onLine, request);
}

export { run as runAdopted, run as runProvisioned };
