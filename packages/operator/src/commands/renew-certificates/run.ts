import { renewCertificates } from './renew-certificates.js';
import type { OpenProvisioned } from '../command.js';
import { renewalModes, type CommandRequest } from './index.js';

/** Runs or resumes a rotation. */
export function runProvisioned({ session }: OpenProvisioned, request: CommandRequest): Promise<void> {
  const [, mode = 'renew'] = renewalModes.find(([flag]) => request[flag] === true) ?? [];
  return renewCertificates(session, mode, request.removeAgents);
}
