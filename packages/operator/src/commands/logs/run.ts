import type { OpenAdopted, OpenProvisioned } from '../command.js';
import { createAdoptedAccess, createProvisionedAccess } from '../ssh/node-access.js';
import type { CommandRequest } from './index.js';
import { readLogs } from './read-logs.js';
import type { MemberSession } from '../../provisioned/session/cluster-session.js';

/** Passes the nodes' log lines to the request's listener. */
export async function runProvisioned(
  { session }: OpenProvisioned<MemberSession>,
  request: CommandRequest,
): Promise<void> {
  await readLogs(await createProvisionedAccess(session), request.onLine, request);
}

/** Passes the nodes' log lines to the request's listener. */
export function runAdopted(adopted: OpenAdopted, request: CommandRequest): Promise<void> {
  return readLogs(createAdoptedAccess(adopted), request.onLine, request);
}
