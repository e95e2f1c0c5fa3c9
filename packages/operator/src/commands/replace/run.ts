import type { CommandRequest } from './index.js';
import type { OpenProvisioned } from '../command.js';
import { replace } from '../../provisioned/rollout/replace.js';
import { loadBothDefinitions } from '../../locate/recorded-sessions.js';

/** Gives the named nodes new instances. Edits in `moult.config.ts` are ignored. */
export async function runProvisioned(
  { definition, session, confirm }: OpenProvisioned,
  { nodes, rebuild = false }: CommandRequest,
): Promise<void> {
  return replace(
    definition === null ? session : await loadBothDefinitions(definition, session),
    { nodes, rebuild },
    confirm,
  );
}
