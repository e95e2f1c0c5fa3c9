import { secretsOf, type AccountSession } from '../../provisioned/session/cluster-session.js';
import { type Outputs, readOutputs } from '../../provisioned/rollout/outputs.js';
import { readPublishedStack } from '../../provisioned/rollout/published-nodes.js';
import type { OpenProvisioned } from '../command.js';
import { requireStack } from '../../provisioned/session/require-stack.js';

/** Reads the cluster's outputs for other stacks and applications. Changes nothing. */
export async function runProvisioned({ session }: OpenProvisioned<AccountSession>): Promise<Outputs> {
  const description = await requireStack(session);
  return readOutputs(
    secretsOf(session).nodes,
    await readPublishedStack(session, description),
    session.release.service,
  );
}
