import { type AccessRequest, accessRequest } from './access-request.js';
import { type AccessResult, manageAccess } from './manage-access.js';
import type { OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';

/** Parses the verb and its options. */
export function checkRequest(request: CommandRequest): AccessRequest {
  return accessRequest(request.what, request);
}

/** Issues, lists or revokes credentials, or enables authentication. */
export function runProvisioned(
  { session, confirm }: OpenProvisioned,
  request: CommandRequest,
): Promise<AccessResult> {
  return manageAccess(session, checkRequest(request), confirm);
}
