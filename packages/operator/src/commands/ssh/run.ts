import type { OpenAdopted, OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';
import { createAdoptedAccess, createProvisionedAccess, type NodeAccess, runOnNode } from './node-access.js';
import type { MemberSession } from '../../provisioned/session/cluster-session.js';

/** Runs a command on a node, and returns its exit code. */
export async function runProvisioned(
  { session }: OpenProvisioned<MemberSession>,
  request: CommandRequest,
): Promise<number> {
  return runWords(await createProvisionedAccess(session), request);
}

/** Runs a command on a node, and returns its exit code. */
export function runAdopted(adopted: OpenAdopted, request: CommandRequest): Promise<number> {
  return runWords(createAdoptedAccess(adopted), request);
}

/** As with OpenSSH, the words are joined. */
function runWords(
  access: NodeAccess,
  { words: [node = '', ...words], ...options }: CommandRequest,
): Promise<number> {
  return runOnNode(access, node, words.length === 0 ? undefined : words.join(' '), options);
}
