import type { LeaderChange } from '../../rollout/switchover/switch-over.js';
import { switchOverAdopted, switchOverProvisioned } from './switchover-commands.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';

/** Moves the leader. */
export function runProvisioned(
  { session, confirm }: OpenProvisioned,
  { node }: CommandRequest,
): Promise<LeaderChange> {
  return switchOverProvisioned(session, { node, confirm });
}

/** Moves the leader. */
export function runAdopted(
  adopted: OpenAdopted,
  { node, acceptLoss }: CommandRequest,
): Promise<LeaderChange> {
  return switchOverAdopted(adopted, { node, acceptLoss, confirm: adopted.confirm });
}
