import { replaceDefined } from '../rollback/recover.js';
import { replace } from '../../provisioned/rollout/replace.js';
import type { OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';

/** Gives the named nodes new instances. */
export function runProvisioned(
  { definition, session, confirm }: OpenProvisioned,
  { nodes, rebuild = false }: CommandRequest,
): Promise<void> {
  const only = { nodes, rebuild };
  return definition === null
    ? replace(session, only, confirm)
    : replaceDefined(definition, session, { only, confirm });
}
